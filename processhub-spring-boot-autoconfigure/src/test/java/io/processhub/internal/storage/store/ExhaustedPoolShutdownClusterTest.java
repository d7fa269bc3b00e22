package io.processhub.internal.storage.store;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.CheckpointingChild;
import io.processhub.support.TestApplications;
import io.processhub.support.Timings;
import io.processhub.support.TrackedChild;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests members that shut down while their connection pools are exhausted. */
@Tag("state")
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class ExhaustedPoolShutdownClusterTest {

    private final String scope = UUID.randomUUID().toString();

    private final String url = "jdbc:h2:mem:" + this.scope + ";DB_CLOSE_DELAY=-1";

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Tag("long")
    @Test
    void shutdownWaitsOnceAndLogsNumberOfUnwrittenStates(CapturedOutput output) throws Exception {
        ConfigurableApplicationContext application = start();
        startFive(application);
        // The drain would first wait for an unfinished load.
        DurableChildrenClusterTest.awaitRegistryLoaded(application.getBean(HazelcastInstance.class));
        List<Connection> taken = exhaustPool(application);
        close(application);
        assertThat(output).containsOnlyOnce("Failed to write the latest states of 5 children");
        release(taken);
    }

    @Test
    void remainingMemberWritesStatesOfMemberThatLeft(CapturedOutput output) throws Exception {
        ConfigurableApplicationContext first = start();
        DurableChildrenClusterTest.awaitRegistryLoaded(first.getBean(HazelcastInstance.class));
        ConfigurableApplicationContext second = start();
        ProcessHubTemplate hub = second.getBean(ProcessHubTemplate.class);
        await().until(() -> hub.members().size() == 2);
        startFive(first);
        List<Connection> taken = exhaustPool(first);
        taken.addAll(exhaustPool(second));
        close(first);
        release(taken);
        await().until(() -> hub.members().size() == 1);
        second.close();
        assertThat(output).doesNotContain("Failed to write the latest states");
        assertThat(inDatabase()).hasSize(5);
    }

    @Test
    void concurrentShutdownWritesAllStates() throws Exception {
        ConfigurableApplicationContext first = start();
        ConfigurableApplicationContext second = start();
        startFive(first);
        CompletableFuture.allOf(CompletableFuture.runAsync(first::close), CompletableFuture.runAsync(second::close))
            .get(60, TimeUnit.SECONDS);
        assertThat(inDatabase()).hasSize(5);
    }

    private static void close(ConfigurableApplicationContext application) {
        long begin = System.nanoTime();
        assertThat(CompletableFuture.runAsync(application::close)).succeedsWithin(TestApplications.LONG);
        Timings.report("Shutdown with an exhausted pool", Duration.ofNanos(System.nanoTime() - begin),
                Duration.ofSeconds(25));
    }

    private List<?> inDatabase() {
        return new JdbcTemplate(new DriverManagerDataSource(this.url)).queryForList("select * from PROCESSHUB_STATE");
    }

    private ConfigurableApplicationContext start() {
        return this.applications.start(Application.class, "test.database=" + this.url,
                "processhub.durability.store=jdbc", "processhub.durability.connections=0",
                "processhub.durability.checkpoint-delay=1h", "processhub.durability.cluster-settle=1s");
    }

    /** Start five children and wait until each has saved a checkpoint. */
    private void startFive(ConfigurableApplicationContext application) {
        List<ChildSpec> specs = IntStream.range(0, 5)
            .mapToObj((i) -> ChildSpec.of("t-" + i, CheckpointingChild.class, new TrackedChild.Args(this.scope)))
            .toList();
        application.getBean(ProcessHubTemplate.class).startAll(specs).join().orThrow();
        await().until(() -> specs.stream()
            .allMatch((spec) -> CheckpointingChild.SAVED.containsKey(this.scope + "/" + spec.key())));
    }

    private static List<Connection> exhaustPool(ConfigurableApplicationContext application) throws SQLException {
        HikariDataSource pool = application.getBean(HikariDataSource.class);
        // A shutdown that waits for the pool never ends.
        pool.setConnectionTimeout(Duration.ofHours(1).toMillis());
        List<Connection> taken = new ArrayList<>();
        for (int i = 0; i < pool.getMaximumPoolSize(); i++) {
            taken.add(pool.getConnection());
        }
        return taken;
    }

    private static void release(List<Connection> taken) throws SQLException {
        for (Connection connection : taken) {
            connection.close();
        }
    }

    @PlainApplication
    @Import({ CheckpointingChild.class, TestApplications.Database.class })
    static class Application {

    }

}
