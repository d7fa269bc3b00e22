package io.processhub.internal.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.coordination.HubSettings;
import io.processhub.coordination.LeaseSettings;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.distribution.LoadBalancer;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.child.ExecutionSettings;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.migration.ColdSwap;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Singularity;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.synchronization.PubSub;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests hubs that share Hazelcast members, where each member runs only some of the hubs.
 */
class SeveralHubsClusterTest {

    private static final int CHILDREN = 60;

    private static final Duration SOON = Duration.ofSeconds(60);

    private final TestHubs factory = new TestHubs();

    private final List<HazelcastInstance> instances = new ArrayList<>();

    private final List<HubOnMember> started = new ArrayList<>();

    @AfterEach
    void close() throws InterruptedException {
        this.instances.parallelStream().forEach((instance) -> instance.getLifecycleService().terminate());
        for (HubOnMember half : this.started) {
            half.hub.stop(Duration.ofMillis(1));
        }
    }

    /** One hub on one member. */
    private record HubOnMember(LocalHub hub, TestChildTypes workers, ProcessHubTemplate template) {
    }

    private HubOnMember start(int node, String id, DistributionStrategy distribution) throws InterruptedException {
        HazelcastInstance instance = this.instances.get(node);
        HubSettings settings = new HubSettings(id, distribution, new Singularity(), new ColdSwap(), new PubSub(),
                new Divergence(), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT);
        TestChildTypes workers = new TestChildTypes();
        StateSettings states = new StateSettings(new HazelcastStateStore(instance, id), new JsonStateSerializer(),
                StateSettings.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT);
        LocalHub hub = new LocalHub(settings, 1, Map.of(), Member.Application.UNKNOWN,
                new HazelcastCluster(instance, id), new HazelcastRegistryMap(instance, id), states, workers,
                new MapQuorum(0), Arbiter.NONE, (event) -> {
                }, ChildObserver.NONE, ExecutionSettings.DEFAULT);
        hub.start();
        HubOnMember half = new HubOnMember(hub, workers, new ProcessHubTemplate(hub));
        this.started.add(half);
        return half;
    }

    @Test
    void hubsOnSameMembersAreIndependent() throws Exception {
        for (int i = 0; i < 3; i++) {
            this.instances.add(this.factory.startHazelcast());
        }
        List<HubOnMember> prices = List.of(start(0, "prices", new ConsistentHashing()),
                start(1, "prices", new ConsistentHashing()));
        List<HubOnMember> games = List.of(start(1, "games", new LoadBalancer()), start(2, "games", new LoadBalancer()));
        List<HubOnMember> bots = List.of(start(1, "bots", new LoadBalancer()), start(2, "bots", new LoadBalancer()));
        for (List<HubOnMember> hub : List.of(prices, games, bots)) {
            await().atMost(SOON).until(() -> hub.stream().allMatch((half) -> half.template.members().size() == 2));
            hub.getFirst().template.startAll(children()).get(30, TimeUnit.SECONDS).orThrow();
        }
        for (List<HubOnMember> hub : List.of(prices, games, bots)) {
            awaitRunning(hub, CHILDREN);
            assertThat(hub).allSatisfy((half) -> assertThat(half.workers.running()).isNotEmpty());
        }
        prices.getLast().template.stop("c0").get(30, TimeUnit.SECONDS).orThrow();
        games.getFirst().hub.stop(Duration.ofSeconds(30));
        awaitRunning(games.subList(1, 2), CHILDREN);
        assertThat(games.getFirst().template.isAlive()).isFalse();
        awaitRunning(prices, CHILDREN - 1);
        awaitRunning(bots, CHILDREN);
        assertThat(bots).allSatisfy((half) -> assertThat(half.template.find("c0")).isPresent());
    }

    private static List<ChildSpec> children() {
        return IntStream.range(0, CHILDREN).mapToObj((i) -> ChildSpec.of("c" + i, "idle", null)).toList();
    }

    private static void awaitRunning(List<HubOnMember> hub, int count) {
        await().atMost(SOON).untilAsserted(() -> {
            List<Object> running = new ArrayList<>();
            hub.forEach((half) -> running.addAll(half.workers.running().keySet()));
            assertThat(running).hasSize(count);
            assertThat(new HashSet<>(running)).hasSize(count);
            assertThat(hub).allSatisfy((half) -> assertThat(half.template.children()).hasSize(count));
        });
    }

}
