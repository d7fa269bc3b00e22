package io.processhub.internal.execution.mailbox;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.State;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Callbacks with Spring's transactions and the hub's supervision. */
@Tag("calls")
@Tag("transactions")
@Tag("supervision")
@ExtendWith(OutputCaptureExtension.class)
class CallbacksClusterTest {

    private static final Map<String, Listener> listeners = new ConcurrentHashMap<>();

    private static final TestApplications applications = TestApplications.withPreset(H2Databases.url(),
            "processhub.durability.initialize-schema=always");

    private static ProcessHubTemplate hub;

    @BeforeAll
    static void start() {
        applications.jdbc().execute("create table reading (child varchar(99), amount int)");
        hub = applications.startHub(Application.class);
    }

    @AfterAll
    static void stop() {
        applications.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void failedCallbackLeavesNothingAndTheChildConnectsAgain(boolean entity) throws IOException {
        String id = entity ? "@entity/meter-entity/e1" : "c1";
        if (!entity) {
            hub.start(ChildSpec.of(id, Meter.class)).join().orThrow();
        }
        Api api = entity ? hub.entity(Api.class, "e1") : hub.client(Api.class, id);
        assertThat(api.total()).isZero();
        for (int round = 0; round < 2; round++) {
            Listener listener = listeners.get(id);
            listener.onReading(5);
            assertThatThrownBy(() -> listener.onReading(-1)).isInstanceOf(IOException.class);

            await().until(() -> !listener.equals(listeners.get(id)));
            assertThatThrownBy(() -> listener.onReading(7)).isInstanceOf(ChildCallException.class);
        }
        assertThat(api.total()).isEqualTo(10);
        assertThat(readings(id)).containsExactly(5, 5);
        assertThat(applications.jdbc()
            .queryForList("select sender from processhub_message where receiver = ?", String.class, "for" + id))
            .hasSize(2)
            .noneMatch((sender) -> sender.startsWith("@caller"));
    }

    @Test
    void failedCallbackWithinACallRollsBackItsOwnTransaction() {
        hub.start(ChildSpec.of("c2", Meter.class)).join().orThrow();
        Api api = hub.client(Api.class, "c2");
        api.poll(5);
        Listener listener = listeners.get("c2");
        assertThatThrownBy(() -> api.poll(-1)).isInstanceOf(ChildCallException.class);

        await().until(() -> !listener.equals(listeners.get("c2")));
        assertThat(api.total()).isEqualTo(5);
        assertThat(readings("c2")).containsExactly(5);
    }

    @Test
    void restartPolicyApplies() {
        hub.start(ChildSpec.of("c3", Meter.class).restart(RestartPolicy.DEFAULT.withMode(RestartPolicy.Mode.TEMPORARY)))
            .join()
            .orThrow();
        hub.client(Api.class, "c3").total();
        Listener listener = listeners.get("c3");
        assertThatThrownBy(() -> listener.onReading(-1)).isInstanceOf(IOException.class);

        await().until(() -> hub.find("c3").isEmpty());
        assertThat(listeners.get("c3")).isSameAs(listener);
    }

    @Test
    void callbackUnderALockThatACallNeedsFailsTheInstance(CapturedOutput output) {
        Replies replies = Session.start("x2");
        Semaphore session = new Semaphore(1);
        CompletableFuture<Throwable> client = CompletableFuture.supplyAsync(() -> {
            session.acquireUninterruptibly();
            replies.later(session::acquireUninterruptibly);
            Throwable thrown = catchThrowable(() -> replies.now(Thread::onSpinWait));
            session.release();
            return thrown;
        }, Thread::startVirtualThread);

        IntStream.range(0, 30).forEach((_) -> skipSecond());
        await().untilAsserted(
                () -> assertThat(TestApplications.health(applications.context(hub)).getDetails().get("blocked"))
                    .asString()
                    .contains("callback now, which has not begun"));
        assertThat(client).isNotDone();

        await().pollInterval(Duration.ofMillis(5)).until(() -> skipSecond() && client.isDone());
        assertThat(get(client)).isInstanceOf(ChildCallException.class);
        assertThat(output).containsSubsequence("Child x2 counts as failed", "The client's thread", "Callbacks.await",
                "The child's thread", "Semaphore.acquire");
        await().until(() -> !replies.equals(Session.proxies.get("x2")));
    }

    @Test
    @Tag("variation")
    void childrenThatPublishToEachOtherAreReleased() {
        Replies first = Session.start("x3");
        Replies second = Session.start("x4");
        Phaser both = new Phaser(2);
        BiFunction<Replies, Replies, CompletableFuture<?>> publish = (from, to) -> from.later(() -> {
            both.arriveAndAwaitAdvance();
            to.now(Thread::onSpinWait);
        }).toCompletableFuture();
        CompletableFuture<?> published = CompletableFuture.allOf(publish.apply(first, second),
                publish.apply(second, first));

        await().pollInterval(Duration.ofMillis(5)).until(() -> skipSecond() && published.isDone());
        assertThat(published).isCompletedExceptionally();
    }

    @Test
    @Tag("variation")
    void waitForTheDatabaseDoesNotCountForACallback() {
        Replies replies = Session.start("x5");
        CountDownLatch database = new CountDownLatch(1);
        replies.later(() -> {
            try (StoreWait _ = StoreWait.begin()) {
                assertThatNoException().isThrownBy(database::await);
            }
        });
        CompletionStage<?> next = replies.later(Thread::onSpinWait);
        IntStream.range(0, 150).forEach((_) -> skipSecond());
        database.countDown();
        get(next);
    }

    @Test
    void waitingCallbackOnAThreadOfNettyIsReported(CapturedOutput output) throws InterruptedException {
        Replies replies = Session.start("x6");
        Thread eventLoop = new DefaultThreadFactory("loop").newThread(() -> {
            replies.later(Thread::onSpinWait);
            replies.now(Thread::onSpinWait);
        });
        eventLoop.start();
        eventLoop.join();
        assertThat(output).contains("The callback Replies.now blocks").doesNotContain("Replies.later blocks");
    }

    /** Advance the time, and wait until the checks of the callbacks have run. */
    private static boolean skipSecond() {
        Time.advance(Duration.ofSeconds(1));
        CompletableFuture<Boolean> checked = new CompletableFuture<>();
        // The first task wakes the scheduler, and the second follows those that are due.
        Scheduler.SHARED.after(Duration.ofDays(-1), Thread::onSpinWait);
        Scheduler.SHARED.after(Duration.ZERO, () -> checked.complete(true));
        return get(checked);
    }

    private static List<Integer> readings(String id) {
        return applications.jdbc().queryForList("select amount from reading where child = ?", Integer.class, id);
    }

    interface Listener {

        void onReading(int amount) throws IOException;

    }

    interface Api {

        int total();

        void poll(int amount);

    }

    @HubProcess("meter")
    static class Meter implements ChildLifecycle, Listener, Api {

        private final ChildContext<Void> child;

        private final State<Integer> total;

        private final JdbcTemplate jdbc;

        Meter(ChildContext<Void> child, State<Integer> total, JdbcTemplate jdbc) {
            this.child = child;
            this.total = total;
            this.jdbc = jdbc;
        }

        @Override
        public void onActivate() {
            listeners.put(this.child.key().value(), this.child.self(Listener.class));
        }

        @Override
        @Transactional
        public void onReading(int amount) throws IOException {
            hub.send(HubMessage.toChild(Api.class, "for" + this.child.key(), Api::total));
            this.jdbc.update("insert into reading values (?, ?)", this.child.key().value(), amount);
            this.total.set(total() + amount);
            if (amount < 0) {
                throw new IOException("The reading is negative");
            }
        }

        @Override
        public int total() {
            return this.total.orElse(0);
        }

        /** Acts like a synchronous client that swallows exceptions. */
        @Override
        public void poll(int amount) {
            var _ = catchThrowable(() -> listeners.get(this.child.key().value()).onReading(amount));
        }

    }

    @HubEntity("meter-entity")
    static class MeterEntity extends Meter {

        MeterEntity(ChildContext<Void> child, State<Integer> total, JdbcTemplate jdbc) {
            super(child, total, jdbc);
        }

    }

    interface Replies {

        void now(Runnable action);

        CompletionStage<?> later(Runnable action);

    }

    @HubProcess("session")
    record Session(ChildContext<Void> child) implements ChildLifecycle, Replies {

        static final Map<String, Replies> proxies = new ConcurrentHashMap<>();

        static Replies start(String id) {
            hub.start(ChildSpec.of(id, Session.class)).join().orThrow();
            return await().until(() -> proxies.get(id), Objects::nonNull);
        }

        @Override
        public void onActivate() {
            proxies.put(this.child.key().value(), this.child.self(Replies.class));
        }

        @Override
        public void now(Runnable action) {
            action.run();
        }

        @Override
        public CompletionStage<?> later(Runnable action) {
            action.run();
            return null;
        }

    }

    @EnableAutoConfiguration
    @Import({ TestApplications.Database.class, Meter.class, MeterEntity.class, Session.class })
    static class Application {

    }

}
