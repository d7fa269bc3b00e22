package io.processhub.redundancy;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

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
            "processhub.durability.initialize-schema=always");

    private static final List<Class<?>> SOURCES = List.of(TestApplications.Plain.class, TestApplications.Database.class,
            Polling.class, Oblivious.class, Notified.class, Counter.class, Returning.class, Joining.class,
            Sectioned.class, Threaded.class, Ticking.class, Scheduling.class, Holding.class, Periodic.class,
            Caching.class);

    private static List<ProcessHubTemplate> hubs;

    @BeforeAll
    static void startMembers() {
        hubs = List.of(startMember(), startMember());
        awaitMembers();
    }

    private static void awaitMembers() {
        await().until(() -> hubs.stream()
            .allMatch((hub) -> hub.members().stream().filter(Member::isUp).count() == 2 && hub.quorum().held()));
    }

    private static ProcessHubTemplate startMember() {
        return APPLICATIONS.start(SOURCES).getBean(ProcessHubTemplate.class);
    }

    @ParameterizedTest
    @ValueSource(classes = { Polling.class, Notified.class, Joining.class, Holding.class, Periodic.class })
    void activeReplicaEndsAndDisconnectsBeforeItsStandbyConnects(Class<?> type) {
        String id = start(type.getSimpleName(), type);
        for (int moves = 1; moves <= 2; moves++) {
            moveRole(id);
            int runs = 2 + moves;
            int opened = 1 + moves;
            await().until(() -> Collections.frequency(events(id), "open") >= opened);
            assertThat(events(id)).filteredOn((event) -> !event.equals("run")).endsWith("open", "close", "open");
            await().until(() -> Collections.frequency(events(id), "run") == runs);
        }
        assertThat(events(id)).filteredOn((event) -> !event.equals("run"))
            .containsExactly("open", "close", "open", "close", "open");
    }

    @Test
    void stateThatIsReadOncePerInstanceIsCurrentWhenTheRoleReturns() {
        String id = start("caching", Caching.class);
        CounterApi counter = hubs.getFirst().client(CounterApi.class, id);
        for (int expected = 1; expected <= 3; expected++) {
            assertThat(counter.next()).isEqualTo(expected);
            moveRole(id);
        }
    }

    @Test
    void childThatNeverChecksItsRoleAgainIsRestartedAsAStandby() {
        String id = start("oblivious", Oblivious.class);

        moveRole(id);

        await().untilAsserted(() -> assertThat(events(id)).filteredOn("run"::equals).hasSize(3));
        await().untilAsserted(() -> assertThat(events(id)).filteredOn((event) -> !event.equals("run"))
            .containsExactly("open old", "close", "open old"));
    }

    @ParameterizedTest
    @EnumSource(names = { "PERMANENT", "TRANSIENT" })
    void childThatReturnsWhenItLosesTheRoleHandsOverItsStateAndDoesNotComplete(RestartPolicy.Mode mode) {
        String id = "returning-" + mode;
        start(spec(id, Returning.class)
            .restart(new RestartPolicy(mode, 5, Duration.ofMinutes(1), RestartPolicy.Backoff.DEFAULT)), 3);

        moveRole(id);

        await().untilAsserted(() -> assertThat(events(id)).filteredOn((event) -> !event.equals("run"))
            .containsExactly("open 1", "close", "open 2"));
    }

    @Test
    void childWhoseOwnThreadChecksTheRoleDisconnectsBeforeItsStandbyConnects() {
        String id = start("threaded", Threaded.class);

        moveRole(id);

        await().untilAsserted(() -> assertThat(events(id)).filteredOn((event) -> !event.equals("run")).hasSize(3));
        assertThat(events(id)).filteredOn((event) -> !event.equals("run")).containsExactly("open", "close", "open");
    }

    /** The move would time out long before the grace period ends. */
    @Test
    void childThatWaitsToBeginASectionMovesAtOnce() {
        start(spec("sectioned", Sectioned.class).shutdown(Duration.ofHours(1)), 3);

        moveRole("sectioned");

        await().untilAsserted(() -> assertThat(events("sectioned")).filteredOn((event) -> !event.equals("run"))
            .containsExactly("open", "close", "open"));
    }

    @Test
    void alarmsAndScheduledMethodsFollowTheRole() {
        String id = start("ticking", Ticking.class);

        for (int i = 0; i < 3; i++) {
            MemberId active = moveRole(id);
            await().until(() -> events(id).contains("tick " + active));
            events(id).clear();
            await().until(() -> events(id).size() >= 10 && events(id).contains("alarm " + active));
            assertThat(events(id)).containsOnly("tick " + active, "alarm " + active);
        }
        assertThat(hubs.getFirst().find(id).orElseThrow().claims()).allMatch((claim) -> claim.error() == null);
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
        await().untilAsserted(() -> assertThat(events(id)).as("instances").hasSize(6));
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
        start(spec(id, type), CounterApi.class.isAssignableFrom(type) && type != Threaded.class ? 2 : 3);
        return id;
    }

    private static ChildSpec spec(String id, Class<?> type) {
        return ChildSpec.of(id, type.getAnnotation(HubProcess.class).value(), null)
            .replicas(2)
            .shutdown(Duration.ofSeconds(2));
    }

    private static void start(ChildSpec spec, int events) {
        hubs.getFirst().start(spec).join().orThrow();
        await().until(() -> events(spec.key().value()).size() >= events
                && hubs.getFirst().find(spec.key().value()).orElseThrow().claims().size() == 2);
    }

    private static MemberId moveRole(String id) {
        ProcessHubTemplate hub = hubs.getFirst();
        List<Claim> claims = hub.find(id).orElseThrow().claims();
        Claim standby = claims.stream().filter((claim) -> claim.role() == Role.PASSIVE).findFirst().orElseThrow();
        TestApplications.get(hub.move(id, standby.member()));
        return standby.member();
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

    /** Waits interruptibly while another thread closes its connection. */
    @HubProcess("joining")
    static class Joining implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE) {
                    AutoCloseable connection = connect(child, "open");
                    try {
                        while (child.role() == Role.ACTIVE) {
                            Thread.sleep(50);
                        }
                    }
                    finally {
                        try (ExecutorService executor = Executors.newSingleThreadExecutor()) {
                            var _ = executor.submit(() -> {
                                connection.close();
                                return null;
                            });
                        }
                    }
                }
                Thread.sleep(10);
            }
        }

    }

    @HubProcess("returning")
    static class Returning implements ChildProcess<Void>, Handover<Integer> {

        private final AtomicInteger connections = new AtomicInteger();

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            while (child.role() != Role.ACTIVE) {
                child.sleep(Duration.ofMillis(10));
            }
            try (var _ = connect(child, "open " + this.connections.incrementAndGet())) {
                while (child.role() == Role.ACTIVE) {
                    child.sleep(Duration.ofMillis(50));
                }
            }
        }

        @Override
        public Integer exportState() {
            return this.connections.get();
        }

        @Override
        public void importState(Integer state) {
            this.connections.set(state);
        }

    }

    /** Is always in a section, or about to begin one. */
    @HubProcess("sectioned")
    static class Sectioned implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            while (child.role() != Role.ACTIVE) {
                child.sleep(Duration.ofMillis(10));
            }
            try (var _ = connect(child, "open")) {
                for (boolean active = true; active;) {
                    try (var _ = child.deferMove()) {
                        child.sleep(Duration.ofMillis(50));
                        active = child.role() == Role.ACTIVE;
                    }
                }
            }
        }

    }

    /** Has no {@code run} method, and works on a thread that the hub does not know. */
    @HubProcess("threaded")
    static class Threaded implements CounterApi, ChildLifecycle {

        private final Thread worker;

        Threaded(ChildContext<Void> child) {
            this.worker = Thread.ofVirtual().unstarted(() -> {
                try {
                    new Polling().run(child);
                }
                catch (Exception ex) {
                    // The child is ending.
                }
            });
        }

        @Override
        public int next() {
            return 0;
        }

        @Override
        public void onActivate() {
            this.worker.start();
        }

        @Override
        public void onDeactivate() throws InterruptedException {
            this.worker.interrupt();
            this.worker.join();
        }

    }

    /** Keeps reading its role, but holds its connection until it is destroyed. */
    @HubProcess("holding")
    static class Holding implements ChildProcess<Void>, DisposableBean {

        private @Nullable AutoCloseable connection;

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            events(child.key().value()).add("run");
            while (child.isActive()) {
                if (child.role() == Role.ACTIVE && this.connection == null) {
                    this.connection = connect(child, "open");
                }
                child.sleep(Duration.ofMillis(10));
            }
        }

        @Override
        public void destroy() throws Exception {
            if (this.connection != null) {
                this.connection.close();
            }
        }

    }

    /** Never reads its role, because only the active replica's methods are scheduled. */
    @HubProcess("periodic")
    static class Periodic implements Unused, ChildLifecycle {

        private final ChildContext<Void> child;

        private @Nullable AutoCloseable connection;

        Periodic(ChildContext<Void> child) {
            this.child = child;
            events(child.key().value()).add("run");
        }

        @Scheduled(fixedDelay = 50)
        void connectOnce() {
            if (this.connection == null) {
                this.connection = connect(this.child, "open");
            }
        }

        @Override
        public void onDeactivate() throws Exception {
            if (this.connection != null) {
                this.connection.close();
            }
        }

    }

    @HubProcess("caching")
    static class Caching implements CounterApi {

        private final State<Integer> stored;

        private @Nullable Integer count;

        Caching(State<Integer> stored, ChildContext<Void> child) {
            this.stored = stored;
            events(child.key().value()).add("created");
        }

        @Override
        public int next() {
            this.count = ((this.count != null) ? this.count : this.stored.orElse(0)) + 1;
            this.stored.set(this.count);
            return this.count;
        }

    }

    @EnableScheduling
    static class Scheduling {

    }

    @HubProcess("ticking")
    static class Ticking implements AlarmListener {

        private static final AtomicBoolean ALARM_SET = new AtomicBoolean();

        private final ChildContext<Void> child;

        Ticking(ChildContext<Void> child) {
            this.child = child;
        }

        @Scheduled(fixedDelay = 50)
        void tick() {
            events(this.child.key().value()).add("tick " + this.child.member());
            assertThat(this.child.role()).isEqualTo(Role.ACTIVE);
            if (!ALARM_SET.getAndSet(true)) {
                this.child.setAlarm(Instant.now());
            }
        }

        @Override
        public void onAlarm() {
            events(this.child.key().value()).add("alarm " + this.child.member());
            this.child.setAlarm(Instant.now().plusMillis(100));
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

    /** A child without a {@code run} method needs an interface. */
    public interface Unused {

        default void call() {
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
