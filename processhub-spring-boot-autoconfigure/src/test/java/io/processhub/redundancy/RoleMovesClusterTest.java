package io.processhub.redundancy;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests with the preset how real children give up the active role, and restart. */
@Tag("replicas")
@Tag("handover")
@Tag("extended")
class RoleMovesClusterTest {

    private static final Map<String, List<String>> EVENTS = new ConcurrentHashMap<>();

    private static final AtomicReference<String> PASSWORD = new AtomicReference<>("old");

    @AutoClose
    private static final TestDatabase DATABASE = TestDatabase.postgres();

    @AutoClose
    private static final TestApplications APPLICATIONS = TestApplications.withPreset(DATABASE.url(),
            "processhub.durability.initialize-schema=always", "processhub.redundancy.replication.signal=all");

    private static final List<Class<?>> SOURCES = List.of(TestApplications.Plain.class, TestApplications.Database.class,
            Polling.class, Oblivious.class, Notified.class, Counter.class);

    private static List<ProcessHubTemplate> hubs;

    @BeforeAll
    static void startMembers() {
        hubs = List.of(startMember(), startMember());
        await().until(() -> hubs.stream().allMatch((hub) -> hub.members().size() == 2 && hub.quorum().held()));
    }

    private static ProcessHubTemplate startMember() {
        return APPLICATIONS.start(SOURCES).getBean(ProcessHubTemplate.class);
    }

    @ParameterizedTest
    @ValueSource(classes = { Polling.class, Notified.class })
    void childThatObservesItsRoleDisconnectsBeforeItsStandbyConnects(Class<?> type) {
        String id = start(type.getSimpleName(), type);

        for (int moves = 1; moves <= 2; moves++) {
            moveRole(id);
            int expected = 3 + 2 * moves;
            await().until(() -> events(id).size() >= expected);
        }

        assertThat(events(id)).filteredOn("run"::equals).hasSize(2);
        assertThat(events(id)).filteredOn((event) -> !event.equals("run"))
            .containsExactly("open", "close", "open", "close", "open");
    }

    @Test
    void childThatNeverChecksItsRoleAgainIsRestartedAsAStandby() {
        String id = start("oblivious", Oblivious.class);

        moveRole(id);

        await().untilAsserted(() -> assertThat(events(id)).filteredOn("run"::equals).hasSize(3));
        await().untilAsserted(() -> assertThat(events(id)).filteredOn((event) -> !event.equals("run"))
            .containsExactly("open old", "close", "open old"));
    }

    @Test
    void everyCallTakesEffectOnceWhileTheRoleMoves() {
        String id = start("counter", Counter.class);
        CounterApi counter = hubs.getFirst().client(CounterApi.class, id);
        AtomicBoolean moving = new AtomicBoolean(true);
        CompletableFuture<Void> calls = CompletableFuture.runAsync(() -> {
            for (int expected = 1; moving.get(); expected++) {
                assertThat(counter.next()).isEqualTo(expected);
            }
        }, Thread::startVirtualThread);

        for (int i = 0; i < 4; i++) {
            moveRole(id);
        }

        moving.set(false);
        TestApplications.get(calls);
        assertThat(events(id)).containsExactly("created", "created");
    }

    @Test
    void restartGivesTheStandbyTheNewPassword() {
        String id = start("rotated", Oblivious.class);
        await().until(() -> events(id).contains("open old") && events(id).size() == 3);
        PASSWORD.set("new");
        try {
            hubs.getFirst().restart(id);
            await().untilAsserted(() -> assertThat(events(id)).filteredOn("run"::equals).hasSize(4));
            await().until(() -> events(id).contains("open new"));
            events(id).clear();

            moveRole(id);

            await().untilAsserted(() -> assertThat(events(id)).contains("open new"));
        }
        finally {
            PASSWORD.set("old");
        }
    }

    private static String start(String id, Class<?> type) {
        hubs.getFirst()
            .start(ChildSpec.of(id, type.getAnnotation(HubProcess.class).value(), null)
                .replicas(2)
                .shutdown(Duration.ofSeconds(2)))
            .join()
            .orThrow();
        await().until(() -> events(id).size() >= ((type == Counter.class) ? 2 : 3));
        return id;
    }

    private static void moveRole(String id) {
        ProcessHubTemplate hub = hubs.getFirst();
        List<Claim> claims = hub.find(id).orElseThrow().claims();
        Claim standby = claims.stream().filter((claim) -> claim.role() == Role.PASSIVE).findFirst().orElseThrow();
        TestApplications.get(hub.move(id, standby.member()));
    }

    private static List<String> events(String id) {
        return EVENTS.computeIfAbsent(id, (_) -> new CopyOnWriteArrayList<>());
    }

    /** Closing takes time, without being idle. */
    private static AutoCloseable connect(ChildContext<?> child, String event) {
        List<String> events = events(child.key().value());
        events.add(event);
        return () -> {
            CompletableFuture
                .runAsync(Thread::onSpinWait, CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS))
                .join();
            events.add("close");
        };
    }

    @HubProcess("polling")
    static class Polling implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE) {
                    try (var _ = connect(child, "open")) {
                        while (child.role() == Role.ACTIVE) {
                            child.sleep(Duration.ofMillis(50));
                        }
                    }
                }
                child.sleep(Duration.ofMillis(10));
            }
        }

    }

    @HubProcess("oblivious")
    static class Oblivious implements ChildProcess<Void> {

        private final String password = PASSWORD.get();

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            while (child.role() != Role.ACTIVE) {
                child.sleep(Duration.ofMillis(10));
            }
            try (var _ = connect(child, "open " + this.password)) {
                while (child.isActive()) {
                    child.sleep(Duration.ofMillis(50));
                }
            }
        }

    }

    @HubProcess("notified")
    static class Notified implements ChildProcess<Void>, RoleAware {

        private final ChildContext<Void> child;

        private @Nullable AutoCloseable connection;

        Notified(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public void onRole(Role role) throws Exception {
            if (this.connection != null) {
                this.connection.close();
            }
            this.connection = (role == Role.ACTIVE) ? connect(this.child, "open") : null;
        }

    }

    public interface CounterApi {

        int next();

    }

    /** Never saves a checkpoint, so only the handover passes its count on. */
    @HubProcess("counter")
    static class Counter implements CounterApi, Handover<Integer> {

        private volatile int count;

        Counter(ChildContext<Void> child) {
            events(child.key().value()).add("created");
        }

        @Override
        public synchronized int next() {
            this.count = this.count + 1;
            return this.count;
        }

        @Override
        public Integer exportState() {
            return this.count;
        }

        @Override
        public void importState(Integer state) {
            this.count = state;
        }

    }

}
