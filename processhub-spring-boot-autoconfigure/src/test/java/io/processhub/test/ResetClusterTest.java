package io.processhub.test;

import java.time.Duration;
import java.util.List;
import java.util.UUID;

import javax.sql.DataSource;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

/** Tests {@link ProcessHubTestUtils#reset}. */
@Tag("test-kits")
@Tag("messages")
class ResetClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Test
    void nothingOfAnEarlierTestRemainsInMemory() {
        nothingOfAnEarlierTestRemains("none", "divergence");
    }

    @Tag("variation")
    @ParameterizedTest
    @CsvSource({ "jdbc, divergence", "jdbc, database" })
    void nothingOfAnEarlierTestRemains(String store, String strategy) {
        ConfigurableApplicationContext context = this.applications.start(Counters.class,
                "processhub.cluster.join.mode=single", "processhub.lease-duration=1s",
                "processhub.durability.store=" + store, "processhub.partition-tolerance.strategy=" + strategy,
                "test.database=jdbc:h2:mem:" + UUID.randomUUID(), "processhub.children[0].id=configured",
                "processhub.children[0].type=ordinary");
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        for (long test = 1; test <= 3; test++) {
            await().ignoreExceptions().until(() -> hub.client(Counting.class, "configured").add(0) >= 0);
            hub.start(ChildSpec.of("started", "ordinary", null)).join().orThrow();
            for (String id : List.of("configured", "started", "@entity/counter/1")) {
                assertThat(hub.client(Counting.class, id).add(test)).as(id).isEqualTo(test);
            }
            assertThat(hub.entity(Counting.class, "2", CallOptions.idempotent("key")).add(test)).isEqualTo(test);
            if (store.equals("jdbc")) {
                hub.send(HubMessage.toEntity(Counting.class, "1", (counter) -> counter.add(1))
                    .after(Duration.ofHours(1)));
                assertThat(jdbc.queryForList("select 1 from PROCESSHUB_MESSAGE")).hasSize(1);
                if (test == 2) {
                    List.of("CHILD", "STATE", "ENTITY", "KEY", "MESSAGE")
                        .forEach((table) -> jdbc.execute("truncate table PROCESSHUB_" + table));
                }
            }
            new TransactionTemplate(new JdbcTransactionManager(jdbc.getDataSource())).executeWithoutResult((status) -> {
                ProcessHubTestUtils.reset(context);
                status.setRollbackOnly();
            });
            assertThat(hub.entities(Counting.class, Long.class).list("", null, 10).entities()).isEmpty();
        }
    }

    @Test
    @Tag("extended")
    void hubWithOtherMembersIsNotReset() {
        ConfigurableApplicationContext context = this.applications.start(Counters.class);
        this.applications.start(Counters.class);
        await().until(() -> context.getBean(ProcessHubTemplate.class).members().size() == 2);
        assertThatIllegalStateException().isThrownBy(() -> ProcessHubTestUtils.reset(context))
            .withMessageContaining("other members");
    }

    interface Counting {

        long add(long amount);

    }

    @HubProcess(value = "counter", idleTimeout = "10m")
    record Counter(State<Long> count) implements Counting {

        @Override
        public long add(long amount) {
            return this.count.update(0L, (old) -> old + amount);
        }

    }

    @HubProcess("ordinary")
    static class Ordinary implements Counting, Handover<Long> {

        private final ChildContext<Void> child;

        private long count;

        Ordinary(ChildContext<Void> child) {
            this.child = child;
        }

        @Override
        public long add(long amount) {
            this.count += amount;
            this.child.checkpoint(this.count);
            return this.count;
        }

        @Override
        public Long exportState() {
            return this.count;
        }

        @Override
        public void importState(Long state) {
            this.count = state;
        }

    }

    @PlainApplication
    @Import({ Counter.class, Ordinary.class, TestApplications.Database.class })
    static class Counters {

    }

}
