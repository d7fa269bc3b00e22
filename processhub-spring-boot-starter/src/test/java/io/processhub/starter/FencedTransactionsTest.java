package io.processhub.starter;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Children without a {@code State} update a table of their own. */
@Tag("transactions")
@Tag("database")
@Tag("extended")
class FencedTransactionsTest {

    private static final String DIVERGENCE = "processhub.partition-tolerance.strategy=divergence";

    private static final List<String> KINDS = List.of("entity", "ordinary", "handover", "schedule");

    /**
     * Releases the transactions that write 1. It is awaited without regard to interrupts.
     */
    private static volatile CompletableFuture<Boolean> resumed = new CompletableFuture<>();

    /** Whether each of those transactions has committed. */
    private static final Map<String, CompletableFuture<Boolean>> stale = new ConcurrentHashMap<>();

    private static final Queue<Long> scheduled = new ConcurrentLinkedQueue<>();

    /** Without a lease, only the row can reject the commit. */
    @Test
    void replacedInstanceCannotCommit() {
        replace(TestDatabase.postgres(), 2, DIVERGENCE);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "true, true, eager", "true, true, lazy", "false, false, lazy", "false, true, eager" })
    void neitherCanItWithJpaOrOnMariaDb(boolean postgres, boolean jpa, String fetch) {
        replace(postgres ? TestDatabase.postgres() : TestDatabase.mariaDb(), 2, DIVERGENCE,
                "spring.datasource.connection-fetch=" + fetch,
                jpa ? "spring.autoconfigure.exclude=" : "test.jdbc=true");
    }

    @Tag("long")
    @Test
    void neitherCanItUnderThePreset() {
        replace(TestDatabase.postgres(), 3, "processhub.preset=database");
    }

    private static void replace(TestDatabase database, int members, String... properties) {
        try (database; ClusterTestKit cluster = start(database, properties)) {
            try {
                TestMember old = cluster.members().getFirst();
                List.of("ordinary", "handover")
                    .forEach((kind) -> old.hub().start(ChildSpec.of(kind, kind, null)).join().orThrow());
                KINDS.forEach((kind) -> Thread.startVirtualThread(() -> {
                    var _ = catchThrowable(() -> write(old.hub(), kind, 1));
                }));
                await().until(() -> stale.size() == KINDS.size());
                while (cluster.members().size() < members) {
                    cluster.join();
                }
                cluster.split(old);
                for (String kind : KINDS) {
                    await().ignoreExceptions().until(() -> {
                        write(cluster.members().getLast().hub(), kind, 100);
                        return amounts(database).get(kind) == 100;
                    });
                }
            }
            finally {
                resumed.complete(true);
            }
            await().until(() -> stale.values().stream().allMatch(CompletableFuture::isDone));
            assertThat(amounts(database)).allSatisfy((kind, amount) -> assertThat(amount).as(kind).isEqualTo(100));
            assertThat(stale.values()).noneMatch(CompletableFuture::join);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "cold-swap", "hot-swap" })
    void lastWriteOfAMovingChildCommitsAndNoRowRemains(String strategy) {
        try (TestDatabase database = TestDatabase.postgres();
                ClusterTestKit cluster = start(database, "processhub.preset=database",
                        "processhub.migration.strategy=" + strategy)) {
            TestMember first = cluster.members().getFirst();
            TestMember second = cluster.join();
            List<String> before = rows(database);
            first.hub().start(ChildSpec.of("closing", "closing", null)).join().orThrow();
            await().until(() -> amounts(database).get("ordinary") == 2);
            TestMember holder = cluster.awaitRunning("closing");
            holder.hub().move("closing", ((holder == first) ? second : first).hub().localMember().id()).join();
            await().until(() -> amounts(database).get("handover") == 3);
            first.hub().stop("closing").join().orThrow();

            write(first.hub(), "entity", 2);
            await().untilAsserted(() -> assertThat(rows(database)).isSubsetOf(before));
        }
    }

    private static List<String> rows(TestDatabase database) {
        return database.jdbc()
            .queryForList("select child_key from PROCESSHUB_ENTITY where child_key not like '%schedule%'",
                    String.class);
    }

    private static ClusterTestKit start(TestDatabase database, String... properties) {
        resumed = new CompletableFuture<>();
        stale.clear();
        scheduled.clear();
        database.jdbc().execute("create table total (id varchar(20) primary key, amount bigint)");
        KINDS.forEach((kind) -> database.jdbc().update("insert into total values (?, 0)", kind));
        return TestApplications.kit(Application.class)
            .properties("spring.datasource.url=" + database.url(), "eureka.client.enabled=false",
                    "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always")
            .properties(properties)
            .start(1);
    }

    private static Map<String, Long> amounts(TestDatabase database) {
        Map<String, Long> amounts = new ConcurrentHashMap<>();
        database.jdbc().query("select id, amount from total", (row) -> {
            amounts.put(row.getString(1), row.getLong(2));
        });
        return amounts;
    }

    private static void write(ProcessHubTemplate hub, String kind, long amount) {
        CallOptions options = CallOptions.defaults().withTimeout(TestApplications.LONG);
        switch (kind) {
            case "entity" -> hub.entity(EntityApi.class, kind, options).write(kind, amount);
            case "schedule" -> scheduled.add(amount);
            default -> hub.client(Api.class, kind, options).write(kind, amount);
        }
    }

    @Entity(name = "Total")
    static class Total {

        @Id
        String id = "";

        long amount;

    }

    record Totals(TransactionTemplate transactions, JdbcTemplate jdbc, ObjectProvider<EntityManager> jpa) {

        void write(String kind, long amount) {
            this.transactions.executeWithoutResult((_) -> {
                if (amount == 1) {
                    CompletableFuture<Boolean> committed = new CompletableFuture<>();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCompletion(int status) {
                            committed.complete(status == STATUS_COMMITTED);
                        }
                    });
                    stale.put(kind, committed);
                    resumed.join();
                    // A member that was frozen has not interrupted its children yet.
                    Thread.interrupted();
                }
                EntityManager entities = this.jpa.getIfUnique();
                if (entities != null) {
                    entities.find(Total.class, kind).amount = amount;
                }
                else {
                    this.jdbc.update("update total set amount = ? where id = ?", amount, kind);
                }
            });
        }

    }

    interface Api {

        void write(String kind, long amount);

    }

    interface EntityApi extends Api {

    }

    @HubEntity(value = "entity", idleTimeout = "1s")
    record PlainEntity(Totals totals) implements EntityApi {

        @Override
        public void write(String kind, long amount) {
            this.totals.write(kind, amount);
        }

    }

    @HubProcess("ordinary")
    record Ordinary(Totals totals) implements Api {

        @Override
        public void write(String kind, long amount) {
            this.totals.write(kind, amount);
        }

    }

    @HubProcess("handover")
    record WithHandover(Totals totals) implements Api, Handover<String> {

        @Override
        public void write(String kind, long amount) {
            this.totals.write(kind, amount);
        }

        @Override
        public String exportState() {
            return "state";
        }

        @Override
        public void importState(String state) {
        }

    }

    @HubProcess("closing")
    record Closing(Totals totals) implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            try {
                this.totals.write("ordinary", 2);
                child.sleep(Duration.ofDays(1));
            }
            finally {
                this.totals.write("handover", 3);
            }
        }

    }

    record Job(Totals totals) {

        @HubScheduled(name = "job", fixedDelay = "200ms")
        void run() {
            Long amount = scheduled.poll();
            if (amount != null) {
                this.totals.write("schedule", amount);
            }
        }

    }

    @EnableAutoConfiguration
    @Import({ Totals.class, PlainEntity.class, Ordinary.class, WithHandover.class, Closing.class, Job.class })
    static class Application {

    }

}
