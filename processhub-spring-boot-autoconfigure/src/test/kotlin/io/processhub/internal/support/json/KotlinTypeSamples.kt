@file:OptIn(kotlin.uuid.ExperimentalUuidApi::class)

package io.processhub.internal.support.json

import java.lang.reflect.ParameterizedType
import java.lang.reflect.Type
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds

import com.fasterxml.jackson.annotation.JsonSubTypes
import com.fasterxml.jackson.annotation.JsonTypeInfo
import io.processhub.internal.support.json.KotlinValues.Isin
import io.processhub.internal.support.json.KotlinValues.Mail
import io.processhub.internal.support.json.KotlinValues.Pieces
import io.processhub.internal.support.json.KotlinValues.Side

/** A value with its declared type. */
class Sample(val type: Type, val value: Any?)

abstract class TypeToken<T>

private inline fun <reified T> case(value: T) =
    Sample((object : TypeToken<T>() {}.javaClass.genericSuperclass as ParameterizedType).actualTypeArguments[0], value)

data class Box<T>(val content: T)

@JvmInline
value class Mails(val all: List<Mail>)

@JvmInline
value class Wrapper<T>(val content: T)

sealed class Door(val passable: Boolean) {

    data object Closed : Door(false)

    data class Open(val width: Int) : Door(true)

}

sealed class Either<out L, out R> {

    data class Left<L>(val value: L) : Either<L, Nothing>()

    data class Right<R>(val value: R) : Either<Nothing, R>()

    data class Many<E>(val all: List<E>) : Either<List<E>, Nothing>()

    data class Both<R, L>(val left: L, val right: R) : Either<L, R>()

    data class Blocked<D : Door>(val door: D) : Either<D, Nothing>()

    data class Failed<E>(val cause: E) : Either<Nothing, Nothing>()

    data class Tagged<R>(@JsonTypeInfo(use = JsonTypeInfo.Id.NAME) @JsonSubTypes(JsonSubTypes.Type(Mail::class)) val value: R) :
        Either<Nothing, R>()

}

sealed interface Contact {

    @JvmInline
    value class Phone(val number: String) : Contact

    @JvmInline
    value class Post(val mail: Mail) : Contact

    @JvmInline
    value class Aliases(val all: List<String>) : Contact

}

enum class Channel : Contact {

    RADIO {
        override fun toString() = "radio"
    },

}

data class Defaults(var n: Int = 1) {

    companion object {

        val INSTANCE = Defaults()

    }

}

data object Marker

class Hidden(count: Int) {

    private val twice = count * 2

    override fun equals(other: Any?) = other is Hidden && other.twice == twice

    override fun hashCode() = twice

}

/** The JVM declares these properties with their underlying types. */
data class Unboxed(val time: Duration, val count: UInt, val mails: Mails, val door: Door, val until: Duration?)

/** The JVM declares this property as `Object`. */
data class Wrapping<T>(val wrapper: Wrapper<T>)

val wrappedTexts = Wrapping(Wrapper(listOf("a")))

val wrappedMail = Wrapping(Wrapper(Mail("a")))

val boxedMail: Any = Wrapper(Mail("a"))

val contacts: List<Contact> = listOf(Contact.Phone("1"), Contact.Post(Mail("a")), Contact.Aliases(listOf("Contact\$Aliases", "b")))

data class Outcome(val result: Result<Int>)

val samples = listOf(
    case<Int>(7),
    case<Int?>(null),
    case<Char>('x'),
    case<UInt>(UInt.MAX_VALUE),
    case<ULong>(ULong.MAX_VALUE),
    case<ByteArray>(byteArrayOf(1)),
    case<Array<String>>(arrayOf("a")),
    case<List<Long>>(emptyList()),
    case<Set<Long>>(setOf(2, 1)),
    case<Map<Isin, Pieces>>(mapOf(Isin("a") to Pieces(1))),
    case<ArrayDeque<Int>>(ArrayDeque(listOf(1))),
    case<List<Int>>(buildList { add(1) }),
    case<Pair<String, Long>>("a" to 1),
    case<IntRange>(1..3),
    case<LongRange>(1L..3L),
    case<Regex>(Regex("a", RegexOption.IGNORE_CASE)),
    case<Duration>(5.seconds),
    case<Isin>(Isin("a")),
    case<Pieces?>(Pieces(1)),
    case<Mails>(Mails(listOf(Mail("a")))),
    case<Wrapper<Mail>>(Wrapper(Mail("a"))),
    case<Mail>(Mail("a", note = null)),
    case<Side>(Side.ASK),
    case<Door>(Door.Closed),
    case<Door>(Door.Open(1)),
    case<Either<Mail, Long>>(Either.Left(Mail("a"))),
    case<Either<Mail, Long>>(Either.Right(1)),
    case<Either<Mail, Long>>(Either.Both(Mail("a"), 1)),
    case<Either<List<Mail>, Long>>(Either.Many(listOf(Mail("a")))),
    case<Either<Door, Long>>(Either.Left(Door.Open(1))),
    case<Either<Long, Either<Long, Contact>>>(Either.Right(Either.Right(Contact.Phone("1")))),
    case<Either<Long, Map<Isin, List<Door>>>>(Either.Right(mapOf(Isin("a") to listOf(Door.Closed)))),
    case<Either<List<Door>, Long>>(Either.Many(listOf(Door.Closed))),
    case<Either<Long, Pair<Door, Int>>>(Either.Right(Door.Open(1) to 1)),
    case<Either<Door, Door>>(Either.Both(Door.Open(1), Door.Closed)),
    case<Either<Mail, Long>>(Either.Failed("a")),
    case<Either<Long, Mail>>(Either.Tagged(Mail("a"))),
    case<Array<Pair<Mail, Long>>>(arrayOf(Mail("a") to 1)),
    case<Contact>(Channel.RADIO),
    case<Contact>(Contact.Phone("1")),
    case<Contact>(Contact.Post(Mail("a"))),
    case<Contact.Phone>(Contact.Phone("1")),
    case<Defaults>(Defaults(2)),
    case<Marker>(Marker),
    case<Unit>(Unit),
    case<Result<Int>>(Result.success(1)),
    case<Result<Int>>(Result.failure(IllegalStateException())),
    case<Sequence<Int>>(sequenceOf(1)),
    case<() -> Int>({ 1 }),
    case<Lazy<Int>>(lazyOf(1)),
    case<Hidden>(Hidden(1)),
    case<Any>(Mail("a")),
    case<kotlin.time.Instant>(kotlin.time.Instant.fromEpochSeconds(1)),
    case<kotlin.uuid.Uuid>(kotlin.uuid.Uuid.fromLongs(1, 2)),
    case<Unboxed>(Unboxed(5.seconds, UInt.MAX_VALUE, Mails(listOf(Mail("a"))), Door.Closed, 1.seconds)),
    case<Outcome>(Outcome(Result.failure(IllegalStateException()))),
)
