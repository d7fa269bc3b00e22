package io.processhub.internal.storage.store;

import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.TrackedChild;
import org.h2.tools.Server;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests applications whose members are all killed at the same time and then restarted.
 */
@Tag("supervision")
@Tag("database")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
@Tag("scaled")
class DurableChildrenClusterTest {

    private static final int MEMBERS = LongRun.size(2, 3);

    private static final int CHILDREN = 100;

    /** The number of entries in the registry map. */
    private static final int BUCKETS = 128;

    private final String scope = UUID.randomUUID().toString();

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Tag("long")
    @Test
    void childrenOutliveAllMembersInH2() {
        assertChildrenSurvive("jdbc:h2:mem:" + this.scope + ";DB_CLOSE_DELAY=-1", "embedded", "majority-quorum");
    }

    @Test
    void childrenOutliveAllMembersInPostgres() {
        try (TestDatabase postgres = TestDatabase.postgres()) {
            assertChildrenSurvive(postgres.url(), "always", "divergence");
            this.applications.close();
        }
    }

    private void assertChildrenSurvive(String url, String initialize, String strategy) {
        String[] properties = { "test.database=" + url, "processhub.durability.store=jdbc",
                "processhub.durability.initialize-schema=" + initialize, "processhub.durability.cluster-settle=2s",
                "processhub.lease-duration=1s", "processhub.durability.recovery-rate=200",
                "processhub.partition-tolerance.strategy=" + strategy };
        ProcessHubTemplate hub = startAll(properties);
        await().until(() -> TrackedChild.running(this.scope) == 2);
        hub.startAll(children(CHILDREN)).join().orThrow();
        assertThat(hub.stopAll(List.of("c-0", "c-1", "static-1")).join().orThrow().ids()).hasSize(3);
        await().until(() -> TrackedChild.running(this.scope) == CHILDREN - 1);
        hub.update(child("c-2").tag("changed")).join().orThrow();
        Map<ChildKey, Long> epochs = epochs(hub);
        killAll();

        ProcessHubTemplate again = startAll(properties);
        await().untilAsserted(() -> assertThat(TrackedChild.running(this.scope)).isEqualTo(CHILDREN - 1));
        assertThat(TrackedChild.duplicates()).isEmpty();
        assertThat(again.withTag("changed")).hasSize(1);
        await().untilAsserted(() -> assertThat(epochs(again)).containsOnlyKeys(epochs.keySet()));
        assertThat(epochs(again)).allSatisfy((key, epoch) -> assertThat(epoch).isGreaterThan(epochs.get(key)));
        assertThat(Stream.of("c-0", "c-1", "static-1")).noneMatch((key) -> TrackedChild.isRunning(this.scope, key));
        assertThat(again.start(child("c-1")).join().orThrow().ids()).hasSize(1);
        assertThat(again.start(child("static-1")).join().orThrow().ids()).hasSize(1);
    }

    @Test
    void onlyConfiguredChildrenRestartWithoutStore() {
        ProcessHubTemplate hub = startAll();
        hub.startAll(children(CHILDREN)).join().orThrow();
        killAll();
        ProcessHubTemplate again = startAll();
        await().until(() -> TrackedChild.running(this.scope) == 2);
        await().untilAsserted(() -> assertThat(again.children()).extracting((row) -> row.key().value())
            .containsExactlyInAnyOrder("static-0", "static-1"));
    }

    @Test
    void databaseOutageRejectsStartsAndStopsButChildrenKeepRunning(@TempDir Path directory, CapturedOutput output)
            throws SQLException {
        Server server = server(directory, FreePorts.first(1));
        int port = server.getPort();
        ConfigurableApplicationContext member = this.applications.start(Application.class,
                withTwoChildren("test.database=jdbc:h2:tcp://127.0.0.1:" + port + "/./children",
                        "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always"));
        ProcessHubTemplate hub = member.getBean(ProcessHubTemplate.class);
        hub.startAll(children(10)).join().orThrow();
        await().until(() -> TrackedChild.running(this.scope) == 12);
        awaitRegistryLoaded(member.getBean("processHubHazelcastInstance", HazelcastInstance.class));
        server.stop();
        List<ChildError> errors = new ArrayList<>(hub.start(child("new")).join().errors());
        errors.addAll(hub.stop("c-1").join().errors());
        assertThat(errors).hasSize(2).allSatisfy((error) -> {
            assertThat(error).isInstanceOf(ChildError.NotStored.class);
            assertThat(error.message()).contains("The processhub.durability database operation failed: ",
                    "nothing was changed, try again later");
        });
        assertThat(TrackedChild.running(this.scope)).isEqualTo(12);
        assertThat(hub.find("new")).isEmpty();
        assertThat(hub.find("c-1")).isPresent();
        Server again = server(directory, port);
        await().until(() -> hub.start(child("new")).join().errors().isEmpty());
        await().until(() -> hub.stop("c-1").join().errors().isEmpty());
        await().until(() -> TrackedChild.isRunning(this.scope, "new"));
        this.applications.close();
        again.stop();
        assertThat(output).contains("1 of 1 registry commands were rejected: The processhub.durability database")
            .doesNotContain("ERROR");
    }

    @Test
    void outageRejectsTheStopOfAThreadThatHasSentAMessage(@TempDir Path directory) throws SQLException {
        Server server = server(directory, FreePorts.first(1));
        ConfigurableApplicationContext member = this.applications.start(List.of(Application.class, Reminded.class),
                withTwoChildren("test.database=jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/./children",
                        "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always"));
        ProcessHubTemplate hub = member.getBean(ProcessHubTemplate.class);
        hub.startAll(children(2)).join().orThrow();
        hub.send(HubMessage.toChild(Reminder.class, "later", Reminder::remind).after(Duration.ofDays(1)));
        awaitRegistryLoaded(member.getBean("processHubHazelcastInstance", HazelcastInstance.class));

        server.stop();
        assertThat(hub.stopAll(List.of("c-0", "c-1")).join().errors()).hasSize(2)
            .hasOnlyElementsOfType(ChildError.NotStored.class);
        assertThat(hub.find("c-1")).isPresent();

        Server again = server(directory, server.getPort());
        await().until(() -> hub.stop("c-1").join().isOk());
        this.applications.close();
        again.stop();
    }

    interface Reminder {

        void remind();

    }

    @HubProcess("reminded")
    static class Reminded implements Reminder {

        @Override
        public void remind() {
        }

    }

    /**
     * Wait until the registry is fully loaded, so that stopping the database does not
     * abort a transaction in flight.
     */
    static void awaitRegistryLoaded(HazelcastInstance member) {
        await().until(
                () -> member.getMap("processhub.default.registry").getLocalMapStats().getOwnedEntryCount() == BUCKETS);
    }

    private static Server server(Path directory, int port) throws SQLException {
        return Server
            .createTcpServer("-tcpPort", String.valueOf(port), "-ifNotExists", "-baseDir", directory.toString())
            .start();
    }

    private static Map<ChildKey, Long> epochs(ProcessHubTemplate hub) {
        Map<ChildKey, Long> epochs = new HashMap<>();
        for (ChildRecord row : hub.children()) {
            row.active().ifPresent((claim) -> epochs.put(row.key(), claim.epoch()));
        }
        return epochs;
    }

    private List<ChildSpec> children(int count) {
        return IntStream.range(0, count).mapToObj((i) -> child("c-" + i)).toList();
    }

    private ChildSpec child(String key) {
        return ChildSpec.of(key, TrackedChild.class, new TrackedChild.Args(this.scope));
    }

    private ProcessHubTemplate startAll(String... properties) {
        return this.applications.startAll(MEMBERS, Application.class, withTwoChildren(properties)).getFirst();
    }

    private String[] withTwoChildren(String... properties) {
        List<String> all = new ArrayList<>(List.of(properties));
        for (int i = 0; i < 2; i++) {
            String child = "processhub.children[" + i + "].";
            all.addAll(List.of(child + "id=static-" + i, child + "type=tracked", child + "args.scope=" + this.scope));
        }
        return all.toArray(String[]::new);
    }

    private void killAll() {
        this.applications.killAll();
        await().until(() -> TrackedChild.running(this.scope) == 0);
    }

    @PlainApplication
    @Import({ TrackedChild.class, TestApplications.Database.class })
    static class Application {

    }

}
