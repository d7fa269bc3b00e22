package io.processhub.internal.execution.transaction;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.transaction.Accounts.Account;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.MariaDbServer;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.Timings;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.util.ReflectionTestUtils;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;
import static org.awaitility.Awaitility.await;

/**
 * After a failover or a switchover, the former primary can still be read, or is away.
 * Each member has its own name for the database, which moves when the test says so.
 */
@Tag("database")
@Tag("quorum")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class FormerPrimaryClusterTest {

    private static final int CHILDREN = 12;

    private static final String SHORT_SILENCE = "processhub.cluster.silence-timeout=4s";

    private static final Duration OUTAGE_AFTER_STOP = Duration.ofSeconds(5);

    private final ClusterTestKit kit = TestApplications.kit(Accounts.class)
        .properties("processhub.preset=database", "processhub.cluster.silence-timeout=10s",
                "processhub.lease-duration=1s", "processhub.cluster.join.mode=database",
                "processhub.durability.initialize-schema=always", "spring.datasource.hikari.minimum-idle=0",
                "logging.level.io.processhub=info");

    private final List<DatabaseEndpoint> names = new ArrayList<>();

    private final List<AutoCloseable> servers = new ArrayList<>();

    /** The highest epoch under which each child has been active. */
    private final Map<String, Long> epochs = new ConcurrentHashMap<>();

    private final Set<String> overlaps = ConcurrentHashMap.newKeySet();

    /** How long each member's children have waited for the lease, in milliseconds. */
    private final Map<Object, LongAccumulator> waits = new ConcurrentHashMap<>();

    /** The members on which a child has found itself active. */
    private final Set<Object> working = ConcurrentHashMap.newKeySet();

    @AfterEach
    void close() throws Exception {
        this.kit.close();
        for (AutoCloseable resource : List.of(this.names, this.servers).stream().flatMap(List::stream).toList()) {
            resource.close();
        }
    }

    @Test
    void membersThatAreCutOffWithAPostgresPrimaryStop() throws IOException {
        cutOffWithPostgres(2, 1);
    }

    @Tag("long")
    @Test
    void aMajorityThatIsCutOffWithAPostgresPrimaryStops() throws IOException {
        cutOffWithPostgres(3, 2);
    }

    private void cutOffWithPostgres(int members, int isolated) throws IOException {
        PostgresServer primary = use(PostgresServer.startOrSkip());
        PostgresServer standby = use(primary.startReplica(true));
        this.kit.properties(SHORT_SILENCE);
        start(primary.url(), members);
        standby.promote();
        JdbcTemplate former = new JdbcTemplate(primary.database());
        // PostgreSQL reports success for a commit whose wait is canceled, and shows it.
        try {
            assertOnlyOneSideContinues(isolated, standby.url(), () -> former
                .execute("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'"));
        }
        finally {
            primary.configure("synchronous_standby_names = ''");
        }
    }

    @Tag("long")
    @Test
    void aMemberThatIsCutOffWithAReadOnlyMariaDbPrimaryStops() throws IOException {
        MariaDbServer primary = use(MariaDbServer.startOrSkip("--log-bin", "--server-id=2"));
        MariaDbServer replica = use(primary.startReplica());
        this.kit.properties(SHORT_SILENCE);
        start(primary.unprivilegedUrl(), 2);
        replica.takeOverFrom(primary);
        assertOnlyOneSideContinues(1, replica.url(), () -> {
        });
    }

    private void assertOnlyOneSideContinues(int isolated, String newPrimary, Runnable operator) {
        List<TestMember> cutOff = this.kit.members().subList(0, isolated);
        TestMember survivor = this.kit.members().getLast();
        this.kit.split(cutOff.toArray(TestMember[]::new));
        this.names.getLast().switchTo(newPrimary);
        await().until(() -> IntStream.range(0, CHILDREN).allMatch((i) -> survivor.runs("c" + i)));
        add(survivor, 2);
        for (TestMember member : cutOff) {
            assertThat(this.overlaps).as("children that were active twice").isEmpty();
            CompletableFuture<?> read = CompletableFuture.runAsync(() -> stored(member), Thread::startVirtualThread);
            await().until(() -> readiness(member) == ReadinessState.REFUSING_TRAFFIC);
            assertThat(health(member)).startsWith("OUT_OF_SERVICE");
            assertThatRuntimeException().isThrownBy(read::join).withCauseInstanceOf(ProcessHubException.class);
            assertThatExceptionOfType(ProcessHubException.class).isThrownBy(() -> account(member).amounts());
        }
        await().during(Duration.ofSeconds(3)).until(() -> {
            operator.run();
            return cutOff.stream().noneMatch((member) -> member.hub().quorum().held());
        });
        this.names.forEach((name) -> name.switchTo(newPrimary));
        this.kit.heal();
        for (TestMember member : cutOff) {
            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(stored(member)).isEqualTo(account(member).amounts()).containsExactly(1L, 2L);
                assertThat(readiness(member)).isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
            });
        }
        assertThat(this.overlaps).as("children that were active twice").isEmpty();
    }

    @Test
    @Tag("long")
    void connectionsLeaveAPrimaryThatHasReturnedAsAStandby(CapturedOutput log) throws Exception {
        PostgresServer primary = use(PostgresServer.startOrSkip());
        PostgresServer standby = use(primary.startReplica(true));
        this.kit.properties("processhub.cluster.silence-timeout=30s");
        start(primary.url(), 2);
        primary.switchOverTo(standby);
        await().untilAsserted(() -> assertThat(this.kit.members())
            .allSatisfy((member) -> assertThat(health(member)).containsPattern("primary=.*is not the primary")));
        assertThat(log.getOut()).contains("is not the primary");
        this.names.forEach((name) -> name.switchTo(standby.url()));
        await().untilAsserted(() -> assertThat(this.kit.members())
            .allSatisfy((member) -> assertThat(health(member)).doesNotContain("primary=")));
        await().untilAsserted(() -> assertThat(new JdbcTemplate(primary.database()).queryForList(
                "select query from pg_stat_activity where backend_type = 'client backend' and pid <> pg_backend_pid() and query ilike '%processhub%'"))
            .isEmpty());
        this.waits.clear();
        pause(this.kit.members().getLast(), Duration.ofSeconds(6), () -> {
            TestMember other = this.kit.members().getFirst();
            awaitWork(other);
            assertThat(other.hub().quorum().required()).as("required votes, which an eviction would lower")
                .isEqualTo(2);
        });
        reportWaits("Wait of children while another member pauses after a switchover");
        add(this.kit.members().getFirst(), 2);
    }

    /**
     * The leaving member cannot hand over a child whose transaction waits for the
     * database.
     */
    @Tag("long")
    @Test
    void aMemberThatStopsWhileTheDatabaseIsAwayDelaysNoOtherChildren() throws Exception {
        TestDatabase primary = use(TestDatabase.postgres());
        this.kit.properties("processhub.shutdown-timeout=4s");
        start(primary.url(), 3);
        TestMember leaving = this.kit.awaitRunning("c0");
        CountDownLatch running = new CountDownLatch(1);
        String hanging = script((account) -> {
            account.add(1);
            while (true) {
                account.jdbc().execute("select pg_sleep(0.1)");
                running.countDown();
            }
        });
        Thread.startVirtualThread(
                new FutureTask<>(() -> leaving.hub().client(Account.class, "c0").transactional(hanging)));
        running.await();
        this.names.forEach(DatabaseEndpoint::vanish);
        this.waits.clear();
        Thread stop = Thread.startVirtualThread(() -> this.kit.leave(leaving));
        try {
            await().until(() -> this.kit.members()
                .stream()
                .allMatch((member) -> member == leaving || member.hub().members().size() == 2));
            Thread.sleep(OUTAGE_AFTER_STOP);
            this.kit.members().stream().filter((member) -> member != leaving).forEach(this::awaitWork);
        }
        finally {
            this.names.forEach((name) -> name.switchTo(primary.url()));
            stop.join();
        }
        await().until(() -> IntStream.range(0, CHILDREN).allMatch((i) -> this.kit.running("c" + i).size() == 1));
        reportWaits("Wait of children while another member stops during a database outage");
    }

    /**
     * Called once a fault has outlasted the longest lease, so that work proves a renewal.
     */
    private void awaitWork(TestMember member) {
        this.working.remove(member.hub());
        await("an active child during the fault").until(() -> this.working.contains(member.hub()));
    }

    private void reportWaits(String what) {
        Timings.report(what, Duration.ofMillis(this.waits.get(this.kit.members().getFirst().hub()).get()),
                Duration.ofSeconds(3));
    }

    /** Block the event loop of a member before it executes its next actions. */
    @SuppressWarnings("unchecked")
    private static void pause(TestMember member, Duration duration, Runnable beforeResuming)
            throws InterruptedException {
        Object loop = member.bean(LocalHub.class);
        for (String field : List.of("runs", "current", "member", "view", "loop")) {
            loop = Objects.requireNonNull(ReflectionTestUtils.getField(loop, field));
        }
        Consumer<Object> executor = (Consumer<Object>) ReflectionTestUtils.getField(loop, "effects");
        CountDownLatch blocked = new CountDownLatch(1);
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        Consumer<Object> blocking = (_) -> {
            blocked.countDown();
            resumed.join();
        };
        ReflectionTestUtils.setField(loop, "effects", blocking.andThen(Objects.requireNonNull(executor)));
        try {
            await().until(() -> blocked.getCount() == 0);
            Thread.sleep(duration);
            beforeResuming.run();
        }
        finally {
            resumed.complete(true);
        }
    }

    private <T extends AutoCloseable> T use(T server) {
        this.servers.addFirst(server);
        return server;
    }

    private void start(String url, int members) throws IOException {
        for (int i = 0; i < members; i++) {
            this.names.add(new DatabaseEndpoint(url));
            this.kit.join("spring.datasource.url=" + this.names.getLast().url());
        }
        String work = script(this::work);
        IntStream.range(0, CHILDREN)
            .forEach((i) -> this.kit.hub().start(ChildSpec.of("c" + i, "running", work)).join().orThrow());
        add(this.kit.members().getFirst(), 1);
        await().until(() -> this.epochs.size() == CHILDREN);
    }

    private void work(Accounts.Bean account) {
        String id = account.child().key().value();
        long epoch = account.child().epoch();
        try {
            while (true) {
                long begin = System.nanoTime();
                long highest = this.epochs.getOrDefault(id, 0L);
                if (!account.child().isActive()) {
                    return;
                }
                if (highest > epoch) {
                    this.overlaps.add(id);
                }
                this.epochs.merge(id, epoch, Math::max);
                this.waits.computeIfAbsent(account.hub(), (_) -> new LongAccumulator(Math::max, 0))
                    .accumulate(Duration.ofNanos(System.nanoTime() - begin).toMillis());
                this.working.add(account.hub());
                Thread.sleep(20);
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    private static Account account(TestMember member) {
        return member.hub()
            .client(Account.class, "@entity/durable/a", CallOptions.defaults().withTimeout(Duration.ofSeconds(2)));
    }

    private static void add(TestMember member, long amount) {
        String addition = script((account) -> account.add(amount));
        await().ignoreExceptions()
            .until(() -> member.hub()
                .client(Account.class, "@entity/durable/a", CallOptions.idempotent("add-" + amount))
                .plain(addition) > 0);
    }

    private static List<Long> stored(TestMember member) {
        return member.hub().entities("durable", Entries.class).find("a").orElseThrow().amounts();
    }

    private static ReadinessState readiness(TestMember member) {
        return member.bean(ApplicationAvailability.class).getReadinessState();
    }

    private static String health(TestMember member) {
        return String.valueOf(((HealthIndicator) Objects.requireNonNull(member.context()
            .getBean("processHubHealthContributor", CompositeHealthContributor.class)
            .getContributor("default"))).health());
    }

}
