package io.processhub.internal.execution.child;

import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the heartbeat timer runs only while a child could work. */
@Tag("supervision")
@Tag("long")
class HeartbeatWaitsClusterTest {

    /** Three times the timeout. */
    private static final Duration WAIT = Duration.ofSeconds(3);

    private static final AtomicInteger HEARTBEATS = new AtomicInteger();

    private static final AtomicInteger RUNS = new AtomicInteger();

    @BeforeEach
    void reset() {
        RUNS.set(0);
        HEARTBEATS.set(0);
    }

    @ParameterizedTest
    @ValueSource(strings = { "writer", "callback-writer" })
    void writeThatWaitsForTheDatabaseDoesNotCount(String type) throws Exception {
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications cluster = TestApplications.withPreset(database.url(),
                        "processhub.durability.initialize-schema=always", "processhub.durability.time-limit=20s",
                        "processhub.save-timeout=20s")) {
            ProcessHubTemplate hub = start(WebMember.startWith(Writers.class, cluster), type);

            try (Connection connection = database.database().getConnection();
                    Statement statement = connection.createStatement()) {
                connection.setAutoCommit(false);
                statement.execute("lock table processhub_state, processhub_entity");
                awaitSilence();
                connection.rollback();
            }

            assertThatTheFirstInstanceContinues(hub);
        }
    }

    @Test
    void slowCustomizerDoesNotCount() {
        try (TestApplications cluster = new TestApplications()) {
            assertThatTheFirstInstanceContinues(start(WebMember.startWith(SlowSecrets.class, cluster), "feed"));
        }
    }

    @Test
    void timeWithoutAFreeCarrierDoesNotCount() {
        AtomicBoolean busy = new AtomicBoolean(true);
        try (TestApplications cluster = new TestApplications()) {
            ProcessHubTemplate hub = start(
                    WebMember.startWith(Feed.class, cluster, "processhub.virtual-threads.add-carriers=false"), "feed");
            int carriers = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class).getParallelism();

            try {
                for (int i = 0; i < 2 * carriers; i++) {
                    Thread.startVirtualThread(() -> {
                        while (busy.get()) {
                            Thread.onSpinWait();
                        }
                    });
                }
                awaitSilence();
            }
            finally {
                busy.set(false);
            }

            assertThatTheFirstInstanceContinues(hub);
        }
    }

    private static ProcessHubTemplate start(WebMember member, String type) {
        await().until(() -> member.hub().quorum().held());
        member.hub().start(ChildSpec.of("child", type, null)).join().orThrow();
        await().until(() -> HEARTBEATS.get() > 1);
        return member.hub();
    }

    private static void awaitSilence() {
        await().during(WAIT).until(() -> HEARTBEATS.getAndSet(0) == 0);
    }

    private static void assertThatTheFirstInstanceContinues(ProcessHubTemplate hub) {
        await().until(() -> HEARTBEATS.get() > 10);
        assertThat(RUNS).hasValue(1);
        assertThat(hub.activeReplica("child").orElseThrow().incarnation()).isOne();
    }

    @Import({ TestApplications.Database.class, Writer.class, CallbackWriter.class })
    static class Writers {

    }

    @Import(Feed.class)
    static class SlowSecrets {

        @Bean
        ChildSpecCustomizer vault() {
            return (spec) -> {
                LockSupport.parkNanos(WAIT.toNanos());
                return spec;
            };
        }

    }

    @HubProcess(value = "feed", heartbeatTimeout = "1s")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            RUNS.incrementAndGet();
            while (true) {
                work();
                child.heartbeat();
                HEARTBEATS.incrementAndGet();
                child.sleep(Duration.ofMillis(50));
            }
        }

        void work() throws Exception {
        }

    }

    @HubProcess(value = "writer", heartbeatTimeout = "1s")
    static class Writer extends Feed {

        private final State<Integer> position;

        Writer(State<Integer> position) {
            this.position = position;
        }

        @Override
        void work() throws Exception {
            advance();
        }

        void advance() {
            this.position.update(0, (old) -> old + 1);
        }

    }

    /** Writes on a thread that the hub does not know, as a client's listener does. */
    @HubProcess(value = "callback-writer", heartbeatTimeout = "1s")
    static class CallbackWriter extends Writer {

        CallbackWriter(State<Integer> position) {
            super(position);
        }

        @Override
        void work() throws Exception {
            CompletableFuture.runAsync(this::advance).get();
        }

    }

}
