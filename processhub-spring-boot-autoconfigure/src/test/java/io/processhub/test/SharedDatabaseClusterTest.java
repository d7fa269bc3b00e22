package io.processhub.test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import javax.sql.DataSource;

import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.storage.jdbc.Notes;
import io.processhub.internal.storage.jdbc.Notes.NoteApi;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Checks that tests do not interfere with a running application whose database they
 * share.
 */
@Tag("test-kits")
@Tag("database")
@Tag("extended")
class SharedDatabaseClusterTest {

    @TempDir
    private static Path directory;

    @AutoClose
    private static ConfigurableApplicationContext live;

    private static Map<String, String> settings() {
        return Map.of("spring.datasource.url", "jdbc:h2:file:" + directory.resolve("shared"),
                "processhub.durability.initialize-schema", "always", "processhub.partition-tolerance.strategy",
                "database");
    }

    private static String[] properties() {
        return settings().entrySet().stream().map(Object::toString).toArray(String[]::new);
    }

    @BeforeAll
    static void startApplication() {
        live = new TestApplications().start(Application.class,
                TestCluster.merge(List.of(properties()), "processhub.durability.store=jdbc"));
        live.getBean(ProcessHubTemplate.class).start(ChildSpec.of("live", SleepingChild.class)).join().orThrow();
        live.getBean(ProcessHubTemplate.class).entity(NoteApi.class, "live").save("of the application");
    }

    private static List<List<Map<String, Object>>> rows() {
        JdbcTemplate jdbc = new JdbcTemplate(live.getBean(DataSource.class));
        return List.of(jdbc.queryForList("select hub_id, ruling, voters from PROCESSHUB_RULING"),
                jdbc.queryForList("select hub_id, child_key, epoch, removed_at from PROCESSHUB_CHILD"),
                jdbc.queryForList("select hub_id, child_key from PROCESSHUB_ENTITY"));
    }

    @Test
    void springBootTestIsIsolatedAndLeavesTablesUnchanged() {
        List<?> before = rows();
        TestContext test = new TestContextManager(ApplicationTestClass.class).getTestContext();
        try {
            ProcessHubTemplate hub = test.getApplicationContext().getBean(ProcessHubTemplate.class);
            await().until(() -> hub.quorum().held());
            assertThat(hub.children()).isEmpty();
            hub.start(ChildSpec.of("live", SleepingChild.class)).join().orThrow();
            hub.stop("live").join().orThrow();
            assertThat(hub.entity(NoteApi.class, "live").read()).isEmpty();
            hub.entity(NoteApi.class, "live").save("of the test");
            hub.start(ChildSpec.of("left-running", SleepingChild.class)).join().orThrow();
        }
        finally {
            test.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
        }
        assertThat(rows()).isEqualTo(before);
    }

    @Test
    void aClusterTestKitHasItsOwnArbiterRow() {
        List<?> before = rows();
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .properties(properties())
            .properties("processhub.durability.store=none")
            .start(2)) {
            cluster.leave(cluster.members().getFirst());
            cluster.hub().start(ChildSpec.of("a", SleepingChild.class)).join().orThrow();
            cluster.awaitRunning("a");
        }
        assertThat(rows()).isEqualTo(before);
    }

    @PlainApplication
    @ImportAutoConfiguration(DataSourceAutoConfiguration.class)
    @Import({ SleepingChild.class, Notes.Page.class })
    static class Application {

    }

    @SpringBootTest(classes = Application.class, webEnvironment = WebEnvironment.NONE,
            properties = "processhub.durability.store=jdbc")
    static class ApplicationTestClass {

        @DynamicPropertySource
        static void database(DynamicPropertyRegistry registry) {
            settings().forEach((name, value) -> registry.add(name, () -> value));
        }

    }

}
