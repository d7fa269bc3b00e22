package io.processhub.internal.spring.cloud;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ProcessHubTemplate;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.cloud.HubDiscoveryAutoConfiguration;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestCluster;
import io.processhub.support.TrackedChild;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.CommonsClientAutoConfiguration;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.CompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.simple.SimpleDiscoveryClientAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests members that start concurrently and find each other through a service registry.
 */
@Tag("cloud")
@Tag("cluster")
class DiscoveryJoinClusterTest {

    /** Each member has a separate port range, so that none is found by probing ports. */
    private final List<TestCluster> ports = List.of(new TestCluster(), new TestCluster(), new TestCluster());

    private final String name = this.ports.getFirst().name();

    private final List<ProcessHubTemplate> hubs = new CopyOnWriteArrayList<>();

    private final CountDownLatch end = new CountDownLatch(1);

    private final List<Thread> applications = new ArrayList<>();

    @AfterEach
    void close() {
        this.end.countDown();
        await().until(() -> this.applications.stream().noneMatch(Thread::isAlive));
        LateRegistry.PORTS.clear();
    }

    @Test
    void membersInSimpleRegistryFormOneClusterAndRunEachChildOnce() {
        String[] instances = IntStream.range(0, 3).mapToObj(this::instance).flatMap(Stream::of).toArray(String[]::new);
        startAll(3, TrackedChild.class, instances);
        awaitOneCluster(3);
        assertThat(TrackedChild.peaks(this.name)).containsExactly(1, 1, 1);
    }

    private String[] instance(int index) {
        String prefix = "spring.cloud.discovery.client.simple.instances.feeds[" + index + "].";
        return new String[] { prefix + "uri=http://localhost:" + (8080 + index),
                prefix + "metadata.processhub.hazelcast.port=" + this.ports.get(index).port() };
    }

    @Tag("extended")
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void childrenWaitUntilRegistryListsBothMembers(CapturedOutput output) {
        startAll(2, Late.class, "processhub.cluster.join.mode=discovery-client");
        await()
            .until(() -> output.getOut().lines().filter((line) -> line.contains("Waiting for 2 members")).count() >= 2);
        assertThat(instances()).hasSize(2).allSatisfy((one) -> assertThat(one.getCluster().getMembers()).hasSize(1));
        assertThat(TrackedChild.peaks(this.name)).isEmpty();
        this.ports.stream().limit(2).map(TestCluster::port).forEach(LateRegistry.PORTS::add);
        awaitOneCluster(2);
        assertThat(TrackedChild.peaks(this.name)).containsExactly(1, 1, 1);
    }

    @Tag("extended")
    @Test
    void membersDoNotDeadlockWhenRegistryListsOnlyLiveInstances() {
        startAll(2, Alive.class, "processhub.cluster.join.mode=discovery-client");
        awaitOneCluster(2);
        assertThat(TrackedChild.peaks(this.name)).containsExactly(1, 1, 1);
    }

    /** Hazelcast chooses which cluster starts the merge, so both cases are needed. */
    @Tag("variation")
    @ParameterizedTest
    @ValueSource(ints = { 0, 1 })
    void membersMergeWhenRegistryListsOnlyOneOfThem(int listed) {
        startAll(2, Late.class, "processhub.cluster.join.mode=discovery-client");
        await().until(() -> instances().size() == 2);
        LateRegistry.PORTS.add(this.ports.get(listed).port());
        awaitOneCluster(2);
    }

    private Collection<HazelcastInstance> instances() {
        return Hazelcast.getAllHazelcastInstances()
            .stream()
            .filter((one) -> one.getConfig().getClusterName().equals(this.name))
            .toList();
    }

    private void startAll(int count, Class<?> application, String... properties) {
        for (int i = 0; i < count; i++) {
            ApplicationContextRunner runner = new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(ProcessHubAutoConfiguration.class, HubDiscoveryAutoConfiguration.class,
                                CommonsClientAutoConfiguration.class, CompositeDiscoveryClientAutoConfiguration.class,
                                SimpleDiscoveryClientAutoConfiguration.class, UtilAutoConfiguration.class))
                .withUserConfiguration(application)
                .withPropertyValues(properties(i, count))
                .withPropertyValues(properties);
            this.applications.add(Thread.ofVirtual().start(() -> runner.run(this::runUntilTestEnds)));
        }
    }

    private void runUntilTestEnds(ApplicationContext application) throws InterruptedException {
        this.hubs.add(application.getBean(ProcessHubTemplate.class));
        this.end.await();
    }

    private String[] properties(int index, int count) {
        return new String[] { "spring.application.name=feeds", "processhub.cluster.name=" + this.name,
                "processhub.cluster.port=" + this.ports.get(index).port(),
                "processhub.cluster.join.min-members=" + count, "processhub.children[0].id=a",
                "processhub.children[0].type=tracked", "processhub.children[0].args.scope=" + this.name,
                "processhub.children[1].id=b", "processhub.children[1].type=tracked",
                "processhub.children[1].args.scope=" + this.name, "processhub.children[2].id=c",
                "processhub.children[2].type=tracked", "processhub.children[2].args.scope=" + this.name };
    }

    private void awaitOneCluster(int count) {
        await().until(() -> this.hubs.size() == count
                && this.hubs.stream().allMatch((hub) -> hub.members().size() == count && hub.children().size() == 3));
        await().until(() -> TrackedChild.peaks(this.name).size() == 3);
    }

    /** An application whose service registry is initially empty. */
    @Import(TrackedChild.class)
    static class Late {

        @Bean
        HazelcastMember.Starter starter() {
            return (config) -> HazelcastMember.start(HazelcastMembers.mergeQuickly(config));
        }

        @Bean
        LateRegistry lateRegistry() {
            return new LateRegistry();
        }

    }

    /**
     * An application that registers when it reports liveness, which happens before
     * startup completes.
     */
    static class Alive extends Late {

        @Value("${processhub.cluster.port}")
        private int port;

        @EventListener
        void on(AvailabilityChangeEvent<LivenessState> event) {
            if (event.getState() == LivenessState.CORRECT) {
                LateRegistry.PORTS.add(this.port);
            }
        }

    }

    static final class LateRegistry implements DiscoveryClient {

        static final List<Integer> PORTS = new CopyOnWriteArrayList<>();

        @Override
        public String description() {
            return "late";
        }

        @Override
        public List<ServiceInstance> getInstances(String service) {
            return PORTS.stream().map(LateRegistry::instance).toList();
        }

        private static ServiceInstance instance(int port) {
            return new DefaultServiceInstance("feeds-" + port, "feeds", "127.0.0.1", 8080, false,
                    Map.of("processhub.hazelcast.port", String.valueOf(port)));
        }

        @Override
        public List<String> getServices() {
            return List.of("feeds");
        }

    }

}
