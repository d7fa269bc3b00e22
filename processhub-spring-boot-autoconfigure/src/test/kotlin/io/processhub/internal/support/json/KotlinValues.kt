package io.processhub.internal.support.json

import java.math.BigDecimal
import java.time.Duration

import io.processhub.ChildContext
import io.processhub.ChildProcess
import io.processhub.Handover
import io.processhub.MessageReceiver

/** Samples of Kotlin-specific types. As in `ValueSamples`, each is a field with a declared type. */
object KotlinValues {

    @JvmField val DATA_CLASS = Mail("a@b", isOpen = true, note = null)

    @JvmField val PAIR: Pair<String, BigDecimal> = "a" to BigDecimal("1.50")

    @JvmField val TRIPLE: Triple<Int, Long?, List<String>> = Triple(1, null, listOf("x"))

    @JvmField val VALUE_CLASSES = Position(Isin("DE0005140008"), Pieces(7), null)

    @JvmField val SEALED: Shape = Shape.Circle(BigDecimal("0.10"))

    @JvmField val SEVERAL_KINDS: List<Shape> = listOf(Shape.Square(Shape.Dot), Shape.Circle(BigDecimal.ONE), Shape.Dot)

    @JvmField val MAP: Map<Side, Mail> = mapOf(Side.ASK to Mail("c@d"))

    @JvmField val GENERIC: Page<Mail> = Page(listOf(Mail("e@f")), next = 2)

    @JvmField val PROPERTIES = Settings().apply { isOpen = true; every = Duration.ofSeconds(5) }

    data class Mail(val to: String, val retries: Int = 3, val isOpen: Boolean = false, val note: String? = "none")

    data class Limit(val pieces: Int, val open: Boolean, val from: String?, val mails: List<Mail> = listOf())

    @JvmInline
    value class Isin(val text: String)

    @JvmInline
    value class Pieces(val count: Long)

    data class Position(val isin: Isin, val pieces: Pieces, val before: Pieces?)

    data class Page<T>(val items: List<T>, val next: Int?)

    interface Drawings {

        fun page(mail: Mail, shapes: List<Shape> = listOf()): Page<Shape>

        val latest: Mail?

    }

    /** A child written in idiomatic Kotlin. */
    class Draughtsman : ChildProcess<Mail>, Handover<List<Shape>>, MessageReceiver<List<Shape>>, Drawings {

        private var drawn = listOf<Shape>()

        override var latest: Mail? = null

        override fun run(child: ChildContext<Mail>) {
            latest = child.args()
            child.sleep(Duration.ofDays(1))
        }

        override fun receive(message: List<Shape>): Any {
            drawn += message
            return drawn.size
        }

        override fun page(mail: Mail, shapes: List<Shape>) = Page(drawn + shapes, mail.retries)

        override fun exportState() = drawn

        override fun importState(state: List<Shape>) {
            drawn = state
        }

    }

    enum class Side { BID, ASK }

    sealed interface Shape {

        data class Circle(val radius: BigDecimal) : Shape

        data class Square(val inscribed: Shape) : Shape

        data object Dot : Shape

    }

    class Settings {

        var isOpen = false

        var every: Duration? = null

        override fun equals(other: Any?) = other is Settings && other.isOpen == isOpen && other.every == every

        override fun hashCode() = every.hashCode()

    }

}
