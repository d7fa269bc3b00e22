package io.processhub.internal.execution.type

import java.io.IOException
import java.util.concurrent.CopyOnWriteArrayList
import javax.sql.DataSource

import io.processhub.CallOptions
import io.processhub.ChildContext
import io.processhub.HubEntity
import io.processhub.HubMessage
import io.processhub.HubScheduled
import io.processhub.ProcessHubOperations
import io.processhub.State
import io.processhub.internal.support.json.KotlinValues.Mail
import io.processhub.internal.support.json.Mails
import kotlin.coroutines.CoroutineContext
import kotlin.coroutines.EmptyCoroutineContext
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineName
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.flow.toList
import kotlinx.coroutines.job
import kotlinx.coroutines.launch
import kotlinx.coroutines.reactor.mono
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withContext
import org.assertj.core.api.Assertions.assertThat
import org.assertj.core.api.Assertions.assertThatThrownBy
import org.awaitility.Awaitility.await
import org.junit.jupiter.api.Tag
import org.junit.jupiter.api.Test
import org.junit.jupiter.api.extension.ExtendWith
import org.junit.jupiter.params.ParameterizedTest
import org.junit.jupiter.params.provider.EnumSource
import org.junit.jupiter.params.provider.ValueSource
import org.springframework.boot.test.system.CapturedOutput
import org.springframework.boot.test.system.OutputCaptureExtension
import org.springframework.context.ApplicationContext
import org.springframework.context.annotation.Bean
import org.springframework.context.annotation.Import
import org.springframework.context.annotation.Primary
import org.springframework.context.event.EventListener
import org.springframework.core.PropagationContextElement
import org.springframework.jdbc.core.JdbcTemplate
import org.springframework.jdbc.support.JdbcTransactionManager
import org.springframework.scheduling.annotation.EnableScheduling
import org.springframework.scheduling.annotation.Scheduled
import org.springframework.security.authentication.TestingAuthenticationToken
import org.springframework.security.core.context.ReactiveSecurityContextHolder
import org.springframework.security.core.context.SecurityContextHolder
import org.springframework.transaction.annotation.EnableTransactionManagement
import org.springframework.transaction.annotation.Transactional
import org.springframework.transaction.support.TransactionSynchronizationManager

/**
 * The tests of `suspend` functions. `SuspendClusterTest` starts their application, because Kotlin is compiled before the
 * harnesses.
 */
@Tag("kotlin")
@Tag("calls")
@Tag("transactions")
@Tag("messages")
@Tag("schedules")
abstract class SuspendContract {

    protected abstract fun context(): ApplicationContext

    protected open val hub: ProcessHubOperations get() = context().getBean(ProcessHubOperations::class.java)

    private val jdbc get() = context().getBean(JdbcTemplate::class.java)

    private fun tally(id: String) = hub.entity(Tally::class.java, id)

    private fun rows(n: Int) = jdbc.queryForObject("select count(*) from tally where n = $n", Int::class.java)

    @Test
    fun callsKeepTheirOrderAndDoNotBlockTheCaller(): Unit = runBlocking {
        val tally = tally("order")
        val first = async(start = CoroutineStart.UNDISPATCHED) { tally.addAfterGate(1) }
        val second = async(start = CoroutineStart.UNDISPATCHED) { tally.add(2, false) }
        gate.complete(Unit)
        assertThat(listOf(first.await(), second.await())).containsExactly(1, 3)
    }

    @Test
    fun stateAndSqlCommitTogetherAfterSuspension(): Unit = runBlocking {
        val tally = tally("commit")
        tally.add(10, false)
        assertThatThrownBy { runBlocking { tally.add(11, true) } }.isInstanceOf(IOException::class.java)
        assertThat(listOf(tally.value(), rows(10), rows(11))).containsExactly(10, 1, 0)
    }

    @Test
    fun interruptedFunctionCommitsOnlyIfItReturns(): Unit = runBlocking {
        val tally = tally("interrupted")
        assertThat(Cancellation.entries.map { runCatching { tally.addAfterInterrupt(50, it) }.getOrNull() })
            .containsExactly(null, 50, 100)
        assertThat(listOf(tally.value(), rows(50))).containsExactly(100, 2)
    }

    @Test
    fun declaredExceptionAndStoredReplyArrive(): Unit = runBlocking {
        val declaring = hub.entity(Tally::class.java, "keys")
        assertThatThrownBy { runBlocking { declaring.add(20, true) } }.isInstanceOf(IOException::class.java)
        val keyed = hub.entity(Tally::class.java, "keys", CallOptions.idempotent("k"))
        assertThat(listOf(keyed.add(21, false), keyed.add(21, false), rows(21))).containsExactly(21, 21, 1)
    }

    @Test
    fun keyIsRejectedIfItsUserMayBeLost() {
        val keyed = hub.entity(Tally::class.java, "users", CallOptions.idempotent("k"))
        // Spring starts a controller's coroutine in this way.
        fun request(user: String, context: () -> CoroutineContext): Int? {
            SecurityContextHolder.getContext().authentication = TestingAuthenticationToken(user, "", "USER")
            try {
                return mono(Dispatchers.Unconfined + context()) { withContext(Dispatchers.IO) { keyed.add(40, false) } }
                    .contextCapture()
                    .block()
            } finally {
                SecurityContextHolder.clearContext()
            }
        }
        assertThatThrownBy { request("ada") { EmptyCoroutineContext } }.hasMessageContaining("PropagationContextElement")
        assertThat(listOf("ada", "bob", "ada").map { request(it, ::PropagationContextElement) }).containsExactly(40, 80, 40)
    }

    @Test
    fun keyBelongsToTheUserInReactorsContext() {
        val keyed = hub.entity(Tally::class.java, "reactive users", CallOptions.idempotent("k"))
        fun request(user: String, context: CoroutineContext) = mono(context) { keyed.add(43, false) }
            .contextWrite(ReactiveSecurityContextHolder.withAuthentication(TestingAuthenticationToken(user, "", "USER")))
            .block()
        for (context in listOf(EmptyCoroutineContext, PropagationContextElement())) {
            assertThat(listOf("ada", "bob", "ada").map { request(it, context) }).containsExactly(43, 86, 43)
        }
    }

    @Test
    fun valueClassesFlowsAndDefaultMethodsArrive(): Unit = runBlocking {
        val mails = Mails(listOf(Mail("a")))
        val tally = tally("values")
        assertThat(tally.echo(mails, true) == mails && tally.echo(mails, false) == mails).isTrue()
        assertThat(tally.noNote(true) == Note(null) && tally.noNote(false) == Note(null)).isTrue()
        assertThat(tally.all().toList()).containsExactly(1, 2)
        assertThat(tally.plusOne()).isEqualTo(1)
    }

    @Test
    fun stateAndMessagesFailOnAnotherDispatcher() {
        for (send in listOf(true, false)) {
            assertThatThrownBy { runBlocking { tally("dispatcher").elsewhere(send) } }
                .hasMessageContaining("another dispatcher")
        }
    }

    @ParameterizedTest
    @EnumSource
    fun stateAndMessagesFailOnAnotherDispatcherWithinRunBlocking(nesting: Nesting) {
        for (send in listOf(true, false)) {
            assertThatThrownBy { tally("nested").nested(nesting, send) }.hasMessageContaining("another dispatcher")
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension::class)
    fun unrelatedCoroutineSendsWhileACallIsInRunBlocking(log: CapturedOutput) {
        // The warning is throttled across the hubs of a JVM.
        await().untilAsserted {
            tally("unrelated").awaitBackground()
            assertThat(log.all).contains("TallyEntity.flush uses the state or sends a message on another dispatcher")
        }
        await().until { tally("background").value() == 1 && tally("flushed").value() == 1 }
    }

    @Test
    fun listenerRunsInOrderAndRollsBack() {
        val tally = tally("listener")
        tally.value()
        context().publishEvent(Added(tally = 100, fail = true))
        context().publishEvent(Added(tally = 5, fail = false))
        await().until { tally.value() != 0 }
        assertThat(tally.value()).isEqualTo(5)
    }

    @Test
    fun listenerNeedsNoParameter() {
        val tally = tally("reset")
        runBlocking { tally.add(30, false) }
        context().publishEvent(Reset())
        await().until { tally.value() == 0 }
    }

    @Test
    fun scheduledMethodRollsBack() {
        val ticker = hub.entity(Ticker::class.java, "a")
        await().until { ticker.ticks().size >= 2 }
        assertThat(ticker.ticks()).startsWith(2, 4)
    }

    @Test
    fun hubScheduledMethodKeepsItsTransaction() {
        await().until { nightlyRuns.isNotEmpty() }
        assertThat(nightlyRuns).containsOnly(true)
        assertThat(runBlocking { tally("nightly").callNightly() }).`as`("its bean's other functions").isEqualTo("caller")
    }

    @ParameterizedTest
    @ValueSource(booleans = [false, true])
    fun reactiveTransactionCommitsOnlyIfTheFunctionReturns(asynchronous: Boolean): Unit = runBlocking {
        ReactiveRows.asynchronous = asynchronous
        val id = "$asynchronous-${context().startupDate}"
        val book = hub.entity(Book::class.java, id)
        assertThatThrownBy { runBlocking { book.write("$id unchecked") } }.hasMessageContaining("Check failed")
        assertThatThrownBy { runBlocking { book.write("$id checked") } }.isInstanceOf(IOException::class.java)
        assertThat(book.write("$id call")).isEqualTo(1)
        assertThat(book.write("$id interrupted")).isEqualTo(2)
        hub.send(HubMessage.toEntity(Book::class.java, id) { runBlocking { it.append("$id message") } })
        await().until { book.size() == 3 }
        context().publishEvent(Written(id, "$id unchecked"))
        context().publishEvent(Written(id, "$id listener"))
        await().until { book.size() == 4 }
        assertThat(ReactiveRows.committed.filter { it.startsWith(id) })
            .containsExactly("$id call", "$id interrupted", "$id message", "$id listener")
        assertThat(jdbc.queryForList("select status from PROCESSHUB_MESSAGE where receiver like '%$id'")).isEmpty()
    }

    class Written(val book: String, val row: String)

    interface Book {

        @Throws(IOException::class)
        suspend fun write(row: String): Int

        suspend fun append(row: String)

        fun size(): Int

    }

    @HubEntity("book")
    open class BookEntity(private val state: State<Int>, private val child: ChildContext<Void>) : Book {

        @Transactional("reactive")
        override suspend fun write(row: String): Int {
            delay(1)
            ReactiveRows.insert(row)
            state.set(size() + 1)
            check(!row.endsWith(" unchecked"))
            if (row.endsWith(" interrupted")) Thread.currentThread().interrupt()
            return if (row.endsWith(" checked")) throw IOException("failed") else size()
        }

        @Transactional("reactive")
        override suspend fun append(row: String) {
            write(row)
        }

        @EventListener
        @Transactional("reactive")
        open suspend fun on(event: Written) {
            if (child.key().value().endsWith(event.book)) write(event.row)
        }

        override fun size(): Int = state.orElse(0)

    }

    class Added(val tally: Int, val fail: Boolean)

    class Reset

    @JvmInline
    value class Note(val text: String?)

    enum class Nesting { CONTEXT, DISPATCHER, LAMBDA }

    enum class Cancellation { THROWN, CAUGHT, PREVENTED }

    interface Tally {

        @Throws(IOException::class)
        suspend fun add(n: Int, fail: Boolean): Int

        suspend fun addAfterGate(n: Int): Int

        suspend fun addAfterInterrupt(n: Int, cancellation: Cancellation): Int

        suspend fun elsewhere(send: Boolean)

        fun nested(nesting: Nesting, send: Boolean)

        fun awaitBackground()

        fun set(n: Int)

        suspend fun echo(mails: Mails, suspending: Boolean): Mails

        suspend fun noNote(suspending: Boolean): Note

        suspend fun plusOne() = value() + 1

        suspend fun callNightly(): String?

        fun all(): Flow<Int>

        fun value(): Int

    }

    @HubEntity("tally")
    open class TallyEntity(
        private val state: State<Int>,
        private val jdbc: JdbcTemplate,
        private val hub: ProcessHubOperations,
        private val nightly: Nightly,
        private val child: ChildContext<Void>,
    ) : Tally {

        @Transactional
        override suspend fun add(n: Int, fail: Boolean): Int {
            delay(1)
            jdbc.update("insert into tally values (?)", withContext(Dispatchers.IO) { n })
            child.currentWork().publishProgress(n)
            state.set(state.orElse(0) + n)
            return if (fail) throw IOException("failed") else state.get()
        }

        @Transactional
        override suspend fun addAfterInterrupt(n: Int, cancellation: Cancellation): Int {
            jdbc.update("insert into tally values (?)", n)
            val job = currentCoroutineContext().job
            Thread.currentThread().interrupt()
            when (cancellation) {
                Cancellation.THROWN -> awaitCancellation()
                Cancellation.CAUGHT -> runCatching { awaitCancellation() }
                Cancellation.PREVENTED -> withContext(NonCancellable) { while (job.isActive) delay(1) }
            }
            return state.update(0) { it + n }
        }

        override suspend fun addAfterGate(n: Int): Int {
            gate.await()
            return state.update(0) { it + n }
        }

        @Transactional
        override suspend fun elsewhere(send: Boolean) {
            state.orElse(0)
            withContext(Dispatchers.IO) { change(send) }
            error("not rejected")
        }

        @Transactional
        override fun nested(nesting: Nesting, send: Boolean) {
            state.orElse(0)
            when (nesting) {
                Nesting.CONTEXT -> runBlocking { withContext(Dispatchers.IO) { change(send) } }
                Nesting.DISPATCHER -> runBlocking(Dispatchers.Default) { change(send) }
                Nesting.LAMBDA -> Runnable { runBlocking { launch(Dispatchers.IO) { change(send) } } }.run()
            }
            error("not rejected")
        }

        private fun change(send: Boolean) = if (send) addLater("receiver") else state.set(1)

        private fun addLater(id: String) {
            hub.send(HubMessage.toEntity(Tally::class.java, id) { it.set(1) })
        }

        override fun awaitBackground() {
            val blocking = CompletableDeferred<Unit>()
            val background = CoroutineScope(Dispatchers.IO).async {
                blocking.await()
                addLater("background")
                flush()
            }
            runBlocking {
                blocking.complete(Unit)
                background.await()
            }
        }

        private suspend fun flush() = withContext(Dispatchers.Default) { addLater("flushed") }

        override suspend fun echo(mails: Mails, suspending: Boolean) = mails.also { if (suspending) delay(1) }

        override fun set(n: Int) = state.set(n)

        override suspend fun noNote(suspending: Boolean) = Note(null).also { if (suspending) delay(1) }

        override suspend fun callNightly() = withContext(CoroutineName("caller")) { nightly.coroutineName() }

        override fun all() = flowOf(1, 2)

        override fun value(): Int = state.orElse(0)

        @EventListener
        open suspend fun on(event: Added) {
            delay(if (event.fail) 1 else 20)
            state.set(state.orElse(0) + event.tally)
            check(!event.fail)
        }

        @EventListener(Reset::class)
        open suspend fun reset() = state.clear()

    }

    interface Ticker {

        fun ticks(): List<Int>

    }

    @HubEntity("ticker")
    class TickerEntity(private val state: State<List<Int>>) : Ticker {

        private var runs = 0

        @Scheduled(fixedRate = 100)
        suspend fun tick() {
            if (runs < 4) {
                delay(1)
                state.set(ticks() + ++runs)
                check(runs % 2 == 0)
            }
        }

        override fun ticks(): List<Int> = state.orElse(listOf())

    }

    open class Nightly {

        open suspend fun coroutineName() = currentCoroutineContext()[CoroutineName]?.name

        @Transactional
        @HubScheduled(name = "nightly", fixedDelay = "1s")
        open suspend fun run() {
            delay(1)
            nightlyRuns += TransactionSynchronizationManager.isActualTransactionActive()
        }

    }

    @EnableScheduling
    @EnableTransactionManagement(proxyTargetClass = true)
    @Import(TallyEntity::class, TickerEntity::class, BookEntity::class, Nightly::class)
    open class Beans {

        @Bean
        open fun reactive() = ReactiveRows

        @Bean
        @Primary
        open fun transactions(database: DataSource) = JdbcTransactionManager(database)

        @Bean
        open fun jdbc(database: DataSource) = JdbcTemplate(database).apply { execute("create table if not exists tally (n int)") }

    }

    companion object {

        val gate = CompletableDeferred<Unit>()

        val nightlyRuns = CopyOnWriteArrayList<Boolean>()

    }

}
