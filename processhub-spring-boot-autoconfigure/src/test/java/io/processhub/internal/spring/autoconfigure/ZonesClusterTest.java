package io.processhub.internal.spring.autoconfigure;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.hazelcast.config.Config;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.support.Children;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests {@code processhub.cluster.zone} with real members. */
@Tag("cluster")
@Tag("state")
@Tag("replicas")
@Tag("distribution")
class ZonesClusterTest {

    private static final List<String> IDS = IntStream.range(0, 300).mapToObj((i) -> "child-" + i).toList();

    private final TestApplications applications = new TestApplications();

    private final List<ProcessHubTemplate> hubs = new ArrayList<>();

    private final List<HazelcastInstance> instances = new ArrayList<>();

    @AfterEach
    void close() {
        this.instances.forEach((instance) -> instance.getLifecycleService().terminate());
        this.applications.close();
    }

    @Tag("long")
    @Test
    void statesAreLostWithoutZones() {
        start(Application.class, List.of("", "", ""));
        assertThat(statesAfterKilling(2)).isLessThan(300);
    }

    @Test
    @Tag("extended")
    void membersInOneZoneHaveBackups() {
        start(Application.class, List.of("a", "a"));
        assertThat(statesAfterKilling(1)).isEqualTo(300);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void zonesTakeEffectWhenTheLastMemberWithoutOneLeaves(CapturedOutput output) {
        var old = this.applications.start(Application.class);
        start(Application.class, List.of("a", "a", "b"));
        await().until(() -> this.hubs.getLast().members().size() == 4);
        assertThat(output).contains("have no zone");
        assertThat(this.hubs.getLast().localMember().labels()).containsEntry("zone", "b");
        old.close();
        assertThat(statesAfterKilling(2)).isEqualTo(300);
    }

    @Test
    @Tag("extended")
    void zonesApplyToTheApplicationsConfig() {
        start(WithConfig.class, List.of("a", "a", "b"));
        assertThat(statesAfterKilling(2)).isEqualTo(300);
    }

    @Test
    @Tag("extended")
    void zonesApplyToTheApplicationsInstance() {
        start(WithInstance.class, List.of("a", "a", "b"), "test.attribute=${processhub.cluster.zone}");
        assertThat(statesAfterKilling(2)).isEqualTo(300);
    }

    @Test
    @Tag("extended")
    void conflictingSettingsFailTheStart() {
        assertThatThrownBy(() -> start(WithInstance.class, List.of("a")))
            .hasStackTraceContaining("was created without that zone");
        assertThatThrownBy(() -> start(Application.class, List.of("a"), "processhub.cluster.labels.zone=b"))
            .hasStackTraceContaining("Remove the label");
    }

    @Test
    @Tag("extended")
    void replicasRunInDifferentZones() {
        start(Application.class, List.of("a", "a", "b"), "processhub.redundancy.strategy=replication",
                "processhub.redundancy.replication.factor=2");
        ProcessHubTemplate hub = startChildren();
        await().untilAsserted(() -> assertThat(hub.children()).hasSize(300)
            .allSatisfy((child) -> assertThat(child.claims()).hasSize(2)
                .anyMatch((claim) -> claim.member().equals(hub.localMember().id()))));
    }

    private void start(Class<?> application, List<String> zones, String... properties) {
        for (String zone : zones) {
            ApplicationContext context = this.applications.start(application, TestCluster
                .merge(List.of("processhub.cluster.zone=" + zone, "processhub.restart.crash-window=0s"), properties));
            this.hubs.add(context.getBean(ProcessHubTemplate.class));
            this.instances.add(context.getBean(HubNode.class).hazelcast());
        }
    }

    private ProcessHubTemplate startChildren() {
        await().until(() -> this.hubs.stream().allMatch((hub) -> hub.members().size() == this.hubs.size()));
        ProcessHubTemplate hub = this.hubs.getLast();
        Children.start(hub, "child-", Note.class, IDS.size());
        return hub;
    }

    /** Save all states, kill the oldest members together, and count the intact states. */
    private long statesAfterKilling(int count) {
        ProcessHubTemplate hub = startChildren();
        IDS.forEach((id) -> hub.client(NoteApi.class, id).write(id));
        await().until(() -> HazelcastBackups.areComplete(this.instances.getFirst()));
        List<Thread> kills = this.instances.stream()
            .limit(count)
            .map((instance) -> Thread.ofPlatform().start(instance.getLifecycleService()::terminate))
            .toList();
        await().until(() -> kills.stream().noneMatch(Thread::isAlive) && hub.members().size() == 1);
        return IDS.stream()
            .filter((id) -> id.equals(hub.client(NoteApi.class, id, TestApplications.LONG).read()))
            .count();
    }

    private static Config loopbackConfig(Environment environment) {
        int port = environment.getRequiredProperty("processhub.cluster.port", Integer.class);
        Config config = TestApplications.applicationConfig(environment)
            .setProperty("hazelcast.wait.seconds.before.join", "0")
            .setProperty("hazelcast.heartbeat.interval.seconds", "1")
            .setProperty("hazelcast.max.no.heartbeat.seconds", "5");

        config.getNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).addMember("127.0.0.1:" + port);
        return config;
    }

    @PlainApplication
    @Import(Note.class)
    static class Application {

    }

    @Import(Application.class)
    @ImportAutoConfiguration(HazelcastAutoConfiguration.class)
    static class WithConfig {

        @Bean
        Config config(Environment environment) {
            return loopbackConfig(environment);
        }

    }

    @Import(Application.class)
    static class WithInstance {

        @Bean
        HazelcastInstance instance(Environment environment) {
            Config config = HazelcastConfigs.complete(loopbackConfig(environment));
            config.getMemberAttributeConfig()
                .setAttribute("processhub.zone", environment.getProperty("test.attribute", "other"));
            return Hazelcast.newHazelcastInstance(config);
        }

    }

    public interface NoteApi {

        void write(String text);

        String read();

    }

    @HubProcess("zoned-note")
    static class Note implements ChildProcess<Void>, Handover<String>, NoteApi {

        private final CompletableFuture<ChildContext<Void>> context = new CompletableFuture<>();

        private volatile String text = "";

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            this.context.complete(child);
            Thread.sleep(Long.MAX_VALUE);
        }

        @Override
        public void write(String text) {
            this.text = text;
            this.context.join().save(text);
        }

        @Override
        public String read() {
            return this.text;
        }

        @Override
        public String exportState() {
            return this.text;
        }

        @Override
        public void importState(String state) {
            this.text = state;
        }

    }

}
