package io.processhub.internal.storage.store;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.CheckpointingChild;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TrackedChild;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that children resume from their checkpoints after all members have been down. */
@Tag("state")
@Tag("database")
@Tag("extended")
@Tag("scaled")
class DurableCheckpointsClusterTest {

    private static final int CHILDREN = LongRun.size(10, 40);

    private final String scope = UUID.randomUUID().toString();

    private final String url = "jdbc:h2:mem:" + this.scope + ";DB_CLOSE_DELAY=-1";

    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url));

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @ParameterizedTest
    @ValueSource(strings = { "0s", "1s" })
    void childrenResumeFromStoredCheckpointAfterAllMembersAreKilled(String delay) {
        ProcessHubTemplate hub = startAll(2, "processhub.durability.checkpoint-delay=" + delay);
        hub.startAll(specs()).join().orThrow();
        await().until(() -> inDatabase().size() == CHILDREN);
        this.applications.killAll();
        Map<String, Integer> kept = inDatabase();
        assertThat(kept).allSatisfy((key, count) -> assertThat(count).isBetween(1,
                CheckpointingChild.SAVED.getOrDefault(named(key), 0) + 1));
        CheckpointingChild.RESTORED.keySet().removeIf((name) -> name.startsWith(this.scope));
        startAll(2, "processhub.durability.checkpoint-delay=" + delay);
        await().untilAsserted(() -> {
            Map<String, Integer> found = new HashMap<>();
            kept.keySet().forEach((key) -> found.put(key, CheckpointingChild.RESTORED.get(named(key))));
            assertThat(found).isEqualTo(kept);
        });
        await().untilAsserted(() -> assertThat(inDatabase())
            .allSatisfy((key, count) -> assertThat(count).isGreaterThan(kept.get(key))));
    }

    @Test
    void shutdownFlushesPendingCheckpointsAndStopDeletesThem() {
        ProcessHubTemplate hub = startAll(1, "processhub.durability.checkpoint-delay=1h");
        hub.startAll(specs()).join().orThrow();
        await().until(() -> specs().stream()
            .allMatch((spec) -> CheckpointingChild.SAVED.containsKey(named(spec.key().value()))));
        assertThat(inDatabase()).isEmpty();
        this.applications.close();
        assertThat(inDatabase()).hasSize(CHILDREN);
        ProcessHubTemplate again = startAll(1);
        await().until(() -> CheckpointingChild.RESTORED.containsKey(named("t-0")));
        again.stop("t-0").join().orThrow();
        await().until(() -> !inDatabase().containsKey("t-0"));
    }

    private String named(String key) {
        return this.scope + "/" + key;
    }

    private Map<String, Integer> inDatabase() {
        Map<String, Integer> counts = new HashMap<>();
        this.jdbc.query("select child_key, content from PROCESSHUB_STATE", (row) -> {
            counts.put(row.getString(1), Integer.valueOf(new String(row.getBytes(2), StandardCharsets.UTF_8)));
        });
        return counts;
    }

    private List<ChildSpec> specs() {
        return IntStream.range(0, CHILDREN)
            .mapToObj((i) -> ChildSpec.of("t-" + i, CheckpointingChild.class, new TrackedChild.Args(this.scope)))
            .toList();
    }

    private ProcessHubTemplate startAll(int members, String... properties) {
        List<String> all = new ArrayList<>(List.of("test.database=" + this.url, "processhub.durability.store=jdbc",
                "processhub.durability.cluster-settle=1s"));
        all.addAll(List.of(properties));
        return this.applications.startAll(members, Application.class, all.toArray(String[]::new)).getFirst();
    }

    @PlainApplication
    @Import({ CheckpointingChild.class, TestApplications.Database.class })
    static class Application {

    }

}
