package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.Counters;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Each kind of application code locks a row of its own, and then waits for a slow
 * partner.
 */
@Tag("transactions")
@Tag("database")
@Tag("messages")
@Tag("schedules")
@Tag("handover")
@Tag("replicas")
@Tag("extended")
class UserCodeProtectionClusterTest {

    /** The kinds whose transactions must not be idle, even on a healthy member. */
    private static final List<String> LIMITED = List.of("stateful", "message");

    private static final List<String> KEPT_ALIVE = List.of("call", "alarm", "scheduled", "listener", "activation",
            "run", "schedule");

    private static final List<String> KINDS = Stream.concat(LIMITED.stream(), KEPT_ALIVE.stream()).toList();

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(3);

    @Test
    void aLockOutlastsASlowPartnerButNotItsMember() throws Exception {
        checkLocks(TestDatabase.postgres());
    }

    @Tag("long")
    @Test
    void soDoesALockOnMariaDb() throws Exception {
        checkLocks(TestDatabase.mariaDb());
    }

    @Test
    void callbacksOfAMoveHaveTheIdleTimeout() {
        try (TestDatabase server = TestDatabase.postgres();
                AccountCluster cluster = new AccountCluster(server.url(), List.of(MovingApplication.class),
                        "processhub.migration.strategy=hot-swap", "processhub.migration.hot-swap.handover=true",
                        "processhub.migration.hot-swap.handover-data-wait=1m")) {
            String id = cluster.start("moving", null).id();
            List<TestMember> members = cluster.kit().members();
            TestMember other = members.get(1 - members.indexOf(cluster.kit().awaitRunning(id)));
            cluster.hub().ask(id, "ready?", String.class).join();
            cluster.hub().move(id, other.hub().localMember().id()).join();
            assertIdleTimeouts(server, "constructor", "readyToMove", "exportState", "importState");
        }
    }

    @Tag("long")
    @Test
    void soDoesAPromotion() {
        try (TestDatabase server = TestDatabase.postgres();
                AccountCluster cluster = new AccountCluster(server.url(), List.of(MovingApplication.class),
                        "processhub.redundancy.strategy=replication",
                        "processhub.redundancy.replication.model=active-passive")) {
            String active = cluster.hub().ask(cluster.start("moving", null).id(), "ready?", String.class).join();
            await().until(() -> callbacks(server, "child like 'constructor%'").size() >= 2);
            cluster.kit()
                .members()
                .stream()
                .filter((member) -> member.hub().localMember().id().value().equals(active))
                .toList()
                .forEach(cluster.kit()::kill);
            assertIdleTimeouts(server, "importState");
        }
    }

    private static void assertIdleTimeouts(TestDatabase server, String... callbacks) {
        await().untilAsserted(() -> assertThat(callbacks(server, "true")).contains(callbacks));
        assertThat(callbacks(server, "amount = 0")).as("callbacks without an idle timeout").isEmpty();
    }

    private static List<String> callbacks(TestDatabase server, String condition) {
        return server.jdbc()
            .queryForList("select split_part(child, ' ', 1) from ledger where " + condition, String.class);
    }

    private void checkLocks(TestDatabase server) throws Exception {
        try (server) {
            JdbcTemplate jdbc = server.jdbc();
            jdbc.execute("create table work (kind varchar(20) primary key, done int)");
            KINDS.forEach((kind) -> jdbc.update("insert into work values (?, 0)", kind));
            DatabaseEndpoint network = new DatabaseEndpoint(server.url());
            try (TestApplications cluster = TestApplications.withPreset(network.url(),
                    "processhub.durability.initialize-schema=always",
                    "processhub.durability.transaction-idle-timeout=" + IDLE_TIMEOUT,
                    "processhub.calls.blocked-after=1s", "processhub.durability.time-limit=2s",
                    "processhub.shutdown-timeout=1s")) {
                ProcessHubTemplate hub = cluster.startHub(Application.class);
                Partner partner = cluster.context(hub).getBean(Partner.class);
                try (network) {
                    startEveryKind(hub);
                    cluster.context(hub).publishEvent(new Order());
                    await().untilAsserted(() -> assertThat(partner.waiting()).containsAll(KINDS));

                    await().untilAsserted(() -> assertThat(unlocked(jdbc)).containsAll(LIMITED));
                    await().during(IDLE_TIMEOUT)
                        .untilAsserted(() -> assertThat(unlocked(jdbc)).doesNotContainAnyElementsOf(KEPT_ALIVE));
                    List<String> reported = cluster.context(hub)
                        .getBean(LocalHub.class)
                        .monitor()
                        .blocked((_) -> true, 100)
                        .stream()
                        .filter((code) -> code.stack().contains("Partner.lockAndWait"))
                        .map((code) -> code.child().substring(code.child().lastIndexOf('/') + 1))
                        .toList();

                    network.vanish();

                    await().untilAsserted(() -> assertThat(unlocked(jdbc)).containsAll(KINDS));
                    // A run method is expected to last as long as its child.
                    assertThat(reported).containsExactlyInAnyOrderElementsOf(
                            KINDS.stream().filter((kind) -> !kind.equals("run")).toList());
                }
                finally {
                    partner.respond();
                    cluster.context(hub).getBean(HazelcastInstance.class).getLifecycleService().terminate();
                }
            }
        }
    }

    private static void startEveryKind(ProcessHubTemplate hub) {
        hub.startAll(Stream.of("call", "scheduled", "listener", "activation", "run")
            .map((kind) -> ChildSpec.of(kind, kind, null))
            .toList()).join().orThrow();
        hub.ask("listener", "ready?", String.class).join();
        var _ = hub.client(Task.class, "call").begin("call");
        var _ = hub.entity(StatefulTask.class, "stateful").begin("stateful");
        hub.send(StatefulTask.class, "message", (task) -> task.handle("message"));
        var _ = hub.entity(AlarmTask.class, "alarm").begin("alarm");
    }

    private static List<String> unlocked(JdbcTemplate jdbc) {
        return jdbc.queryForList("select kind from work for update skip locked", String.class);
    }

    record Order() {
    }

    public interface Task {

        CompletableFuture<Void> begin(String kind);

    }

    /** Gives a child without calls the interface that every child type needs. */
    interface Passive extends MessageReceiver<String> {

        @Override
        default String receive(String message) {
            return message;
        }

    }

    public interface StatefulTask extends Task {

        void handle(String kind);

    }

    public interface AlarmTask extends Task {

    }

    static class Partner {

        private final Set<String> waiting = ConcurrentHashMap.newKeySet();

        private final CompletableFuture<Boolean> response = new CompletableFuture<>();

        private final JdbcTemplate jdbc;

        Partner(DataSource database) {
            this.jdbc = new JdbcTemplate(database);
        }

        @Transactional
        CompletableFuture<Void> lockAndWait(String kind) {
            this.jdbc.update("update work set done = 1 where kind = ?", kind);
            this.waiting.add(kind);
            this.response.join();
            return CompletableFuture.allOf();
        }

        Set<String> waiting() {
            return this.waiting;
        }

        void respond() {
            this.response.complete(true);
        }

    }

    @HubProcess(value = "stateful", idleTimeout = "10m")
    record StatefulEntity(State<Integer> state, Partner partner) implements StatefulTask {

        @Override
        public void handle(String kind) {
            var _ = begin(kind);
        }

        @Override
        public CompletableFuture<Void> begin(String kind) {
            return this.partner.lockAndWait(kind);
        }

    }

    @HubProcess(value = "alarm", idleTimeout = "10m")
    record AlarmEntity(ChildContext<Void> child, Partner partner) implements AlarmTask, AlarmListener {

        @Override
        public CompletableFuture<Void> begin(String kind) {
            this.child.setAlarm(Instant.EPOCH);
            return CompletableFuture.allOf();
        }

        @Override
        public void onAlarm() {
            var _ = this.partner.lockAndWait("alarm");
        }

    }

    @HubProcess("call")
    record CalledChild(Partner partner) implements Task {

        @Override
        public CompletableFuture<Void> begin(String kind) {
            return this.partner.lockAndWait(kind);
        }

    }

    @HubProcess("scheduled")
    record ScheduledChild(Partner partner) implements Passive {

        @Scheduled(fixedDelay = 1000)
        void poll() {
            var _ = this.partner.lockAndWait("scheduled");
        }

    }

    @HubProcess("listener")
    record ListeningChild(Partner partner) implements Passive {

        @EventListener(Order.class)
        void onOrder() {
            var _ = this.partner.lockAndWait("listener");
        }

    }

    @HubProcess("activation")
    record ActivatingChild(Partner partner) implements Passive, ChildLifecycle {

        @Override
        public void onActivate() {
            var _ = this.partner.lockAndWait("activation");
        }

    }

    @HubProcess("run")
    record RunningChild(Partner partner) implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
            var _ = this.partner.lockAndWait("run");
        }

    }

    /** Records the idle timeout of a transaction in each callback. */
    @HubProcess("moving")
    record MovingChild(ChildContext<Void> child,
            Accounts.Env env) implements MessageReceiver<String>, Handover<String> {

        MovingChild {
            record(env, "constructor");
        }

        private static boolean record(Accounts.Env env, String callback) {
            return new TransactionTemplate(env.manager()).execute((_) -> env.jdbc()
                .update("insert into ledger select concat(?, ' ', gen_random_uuid()), setting::bigint from pg_settings"
                        + " where name = 'idle_in_transaction_session_timeout'", callback) == 1);
        }

        @Override
        public String receive(String message) {
            this.child.saveAndWait(message);
            return this.child.member().value();
        }

        @Override
        public boolean readyToMove() {
            return record(this.env, "readyToMove");
        }

        @Override
        public String exportState() {
            record(this.env, "exportState");
            return "state";
        }

        @Override
        public void importState(String state) {
            record(this.env, "importState");
        }

    }

    @EnableAutoConfiguration
    @Import({ Accounts.Env.class, MovingChild.class })
    static class MovingApplication {

    }

    record Job(Partner partner) {

        @HubScheduled(name = "schedule", fixedDelay = "1s")
        void run() {
            var _ = this.partner.lockAndWait("schedule");
        }

    }

    @EnableScheduling
    @EnableTransactionManagement
    @Import({ Partner.class, Job.class, StatefulEntity.class, AlarmEntity.class, CalledChild.class,
            ScheduledChild.class, ListeningChild.class, ActivatingChild.class, RunningChild.class })
    static class Application extends Counters.Worker {

        @Bean
        PlatformTransactionManager transactionManager(DataSource database) {
            return new JdbcTransactionManager(database);
        }

    }

}
