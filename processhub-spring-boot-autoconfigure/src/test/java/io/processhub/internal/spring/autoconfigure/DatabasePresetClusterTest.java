package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.Counters.Web;
import io.processhub.support.Counters.Worker;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCa;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

@Tag("configuration")
@Tag("database")
@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
class DatabasePresetClusterTest {

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url());

    @Test
    void missingTablesFailTheStartAndNameTheScript() {
        assertThatThrownBy(() -> this.cluster.startHub(Worker.class, "processhub.durability.initialize-schema=never"))
            .rootCause()
            .hasMessageContainingAll("PROCESSHUB_MEMBER", "PROCESSHUB_MESSAGE",
                    "io/processhub/schema/h2/R__processhub.sql")
            .isInstanceOf(HubStartException.class);
    }

    @Test
    @Tag("variation")
    void lazyDataSourceIsAwaitedToo() {
        AtomicInteger attempts = new AtomicInteger();
        DataSource starting = new DriverManagerDataSource("jdbc:h2:mem:late") {
            @Override
            public Connection getConnection() throws SQLException {
                if (attempts.incrementAndGet() <= 3) {
                    throw new SQLException("Connection refused", "08001");
                }
                return super.getConnection();
            }
        };

        assertThat(new DatabaseSchema(new LazyConnectionDataSourceProxy(starting), null).awaitDatabase())
            .isEqualTo("jdbc:h2:mem:late");
    }

    @ParameterizedTest
    @ValueSource(strings = { "cluster.advertised-address=127.0.0.1:0", "cluster.advertised-address=0.0.0.0",
            "cluster.ssl.key-rotation=0s", "partition-tolerance.database.lone-outage=1h", "hubs.one.preset=database" })
    void invalidValuesAreNamed(String property) {
        assertThatThrownBy(() -> this.cluster.startHub(Web.class, "processhub." + property))
            .hasStackTraceContaining("processhub." + property.substring(0, property.indexOf('=')));
    }

    @Tag("extended")
    @Test
    void errorsOfTheMemberTableDoNotMisquoteTheNumberOfConnections() {
        ProcessHubTemplate hub = this.cluster.startHub(Worker.class, "processhub.durability.connections=12");

        assertThat(this.cluster.context(hub).getBean(DatabaseMembership.class).pool())
            .hasToString("the pool for the table of members");
    }

    @Tag("extended")
    @Test
    void eachPropertyOverridesThePreset(@TempDir Path directory) throws IOException {
        ProcessHubTemplate hub = this.cluster.startHub(Worker.class,
                new TestCa(directory, "ca").issue("member")
                    .writeTo(directory, "processhub.partition-tolerance.strategy=divergence",
                            "processhub.durability.store=none"));
        assertThat(hub.quorum().required()).isZero();
        assertThat(this.cluster.context(hub).getBeansOfType(RegistryStore.class)).isEmpty();
        assertThat(this.cluster.context(hub).getBean(TlsStatus.class).certificateExpiry()).isInTheFuture();
        assertThat(this.cluster.jdbc().queryForList("select certificates from PROCESSHUB_MEMBER", String.class))
            .containsExactly("");
    }

    /** Without generated keys, only discovery keeps the two apart. */
    @Tag("extended")
    @Test
    void theRowsInACopyOfTheDatabaseAreNeverDialed() {
        String[] plain = { "processhub.cluster.ssl.generate-keys=false", "processhub.lease-duration=1s",
                "processhub.partition-tolerance.database.lone-outage=3s" };
        ProcessHubTemplate production = this.cluster.startHub(Worker.class, plain);
        try (TestApplications copy = TestApplications.withPreset(H2Databases.url())) {
            this.cluster.jdbc().queryForList("script", String.class).forEach(copy.jdbc()::execute);
            assertThat(copy.jdbc().queryForList("select 1 from PROCESSHUB_MEMBER")).hasSize(1);
            assertThat(copy.startHub(Worker.class, plain).members()).hasSize(1);
            assertThat(production.members()).hasSize(1);
        }
    }

    @Tag("long")
    @Test
    void aSecondClusterIsReportedUntilItsStartupFails(@TempDir Path directory, CapturedOutput output) {
        try (TestApplications old = TestApplications.withPreset("jdbc:h2:file:" + directory.resolve("shared"),
                "processhub.preset=none", "processhub.cluster.join.mode=single", "processhub.durability.store=jdbc",
                "processhub.durability.initialize-schema=always")) {
            HubParts first = old.context(old.startHub(Worker.class)).getBean(HubParts.class);
            CompletableFuture<?> second = CompletableFuture.runAsync(() -> old.startHub(Worker.class),
                    Thread::startVirtualThread);
            await().until(() -> first.clusterProblems().get().containsKey("otherCluster"));
            assertThat(output).contains("Another cluster uses the tables", "processhub.preset=database");
            assertThat(old.jdbc().queryForList("select 1 from PROCESSHUB_MEMBER where cluster_name not like '@%'"))
                .isEmpty();
            assertThatThrownBy(second::join).hasStackTraceContaining("cannot join the running members");
            await().until(() -> first.clusterProblems().get().isEmpty());
        }
    }

}
