package io.processhub.internal.execution.type

import io.processhub.internal.support.json.KotlinValues.Isin
import io.processhub.internal.support.json.KotlinValues.Mail
import io.processhub.internal.support.json.KotlinValues.Pieces
import io.processhub.internal.support.json.Mails
import io.processhub.internal.support.json.Wrapper
import kotlin.time.Duration
import kotlin.time.Duration.Companion.seconds
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf

/** Interfaces whose JVM signatures differ from their Kotlin declarations. */
object KotlinSignatures {

    interface Lock {

        fun unlock(pin: Int): Result<Unit>

    }

    class Safe : Lock {

        override fun unlock(pin: Int) = Result.failure<Unit>(IllegalArgumentException("wrong PIN"))

    }

    interface Streaming {

        suspend fun all(): Flow<Int>

    }

    class Feed : Streaming {

        override suspend fun all() = flowOf(1)

    }

    interface Results {

        fun all(): List<Result<Int>>

    }

    interface Wrapped {

        fun take(mail: Wrapper<Mail>)

    }

    interface Unboxed {

        fun mails(mails: Mails): Mails

        fun time(time: Duration, count: UInt): Duration

        fun pieces(pieces: Pieces?): Pieces?

        fun text(text: Wrapper<String>): String

    }

    class Echo : Unboxed {

        override fun mails(mails: Mails) = mails

        override fun time(time: Duration, count: UInt) = if (count == UInt.MAX_VALUE) time else Duration.ZERO

        override fun pieces(pieces: Pieces?) = pieces

        override fun text(text: Wrapper<String>) = text.content

    }

    @JvmStatic
    fun echoes(echo: Unboxed) = Mails(listOf(Mail("a"))).let { echo.mails(it) == it } &&
        echo.time(5.seconds, UInt.MAX_VALUE) == 5.seconds && echo.pieces(Pieces(1)) == Pieces(1) &&
        echo.text(Wrapper("a")) == "a"

    /** A later release of methods that took a `String` or a `Long`. */
    interface Changed {

        fun wrapped(isin: Isin): String

        fun nullable(count: Long?): String

        fun both(pieces: Pieces?): String

        fun extended(count: Long, times: Int = 30, note: String? = "none"): String

        fun required(count: Long, times: Int): String

    }

    class Later : Changed {

        override fun wrapped(isin: Isin) = isin.text

        override fun nullable(count: Long?) = "$count"

        override fun both(pieces: Pieces?) = "${pieces?.count}"

        override fun extended(count: Long, times: Int, note: String?) = "$count $times $note"

        override fun required(count: Long, times: Int) = ""

    }

}
