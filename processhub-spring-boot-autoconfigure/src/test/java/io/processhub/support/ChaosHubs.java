package io.processhub.support;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubTemplate;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.coordination.HubSettings;
import io.processhub.coordination.LeaseSettings;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.child.ChildObserver;
import io.processhub.internal.child.ExecutionSettings;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.hub.LocalHub;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.runtime.StateStore;
import io.processhub.internal.state.HandoverSettings;
import io.processhub.internal.state.StateSettings;
import io.processhub.migration.ColdSwap;
import io.processhub.synchronization.PubSub;
import io.processhub.test.FreePorts;

/**
 * A test cluster in this JVM whose members can be paused, killed, drained and added while
 * {@link CountingChild} children run on them.
 */
public final class ChaosHubs implements AutoCloseable {

    private static final String HUB = "restless";

    public static final int PORTS = 10;

    private static final Pattern CHILD = Pattern.compile("\\bc\\d+\\b");

    private final HubSettings settings;

    private final HazelcastSettings hazelcast;

    private final Supplier<Arbiter> arbiter;

    private final CounterChecker counts = new CounterChecker();

    private final List<ChaosMember> members = new CopyOnWriteArrayList<>();

    private final Queue<Integer> portsOfKilled = new ArrayDeque<>();

    public ChaosHubs(RedundancyStrategy redundancy, PartitionToleranceStrategy tolerance) {
        this(redundancy, tolerance, FreePorts.first(PORTS));
    }

    /** Create members that share a cluster with any JVM that uses the same first port. */
    public ChaosHubs(RedundancyStrategy redundancy, PartitionToleranceStrategy tolerance, int port) {
        this.arbiter = H2Databases.arbiters(HUB);
        // Members are killed every few seconds, which the quarantine would blame on
        // children.
        this.settings = new HubSettings(HUB, new ConsistentHashing(), redundancy, new ColdSwap(),
                new PubSub(Duration.ofSeconds(5)), tolerance, LeaseSettings.DEFAULT, RestartPolicy.DEFAULT)
            .withCrashWindow(Duration.ZERO);
        this.hazelcast = HazelcastSettings.DEFAULT.withClusterName(HUB + "-" + port).withPorts(port, PORTS);
    }

    /** A member and the means to pause it. */
    public static final class ChaosMember {

        final HazelcastInstance instance;

        public final LocalHub hub;

        public final ProcessHubTemplate template;

        public final TestChildTypes workers;

        public final MemberPause pause = new MemberPause(HUB);

        ChaosMember(HazelcastInstance instance, HubSettings settings, MapQuorum guard, Arbiter arbiter,
                CounterChecker counts) {
            this.instance = instance;
            this.workers = CountingChild.workers(counts, this);
            StateStore store = this.pause.store(counts.watched(new HazelcastStateStore(instance, HUB)));
            this.hub = new LocalHub(settings, 1, Map.of(), Member.Application.UNKNOWN,
                    this.pause.cluster(new HazelcastCluster(instance, HUB)),
                    this.pause.map(new HazelcastRegistryMap(instance, HUB)), new StateSettings(store,
                            new JsonStateSerializer(), StateSettings.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT),
                    this.workers, guard, arbiter, (event) -> {
                    }, ChildObserver.NONE, ExecutionSettings.DEFAULT);
            this.template = new ProcessHubTemplate(this.hub);
        }

        public MemberId id() {
            return this.hub.localMember().id();
        }

    }

    public CounterChecker counts() {
        return this.counts;
    }

    /** Return the members that have not been killed or asked to leave. */
    public List<ChaosMember> members() {
        return this.members;
    }

    /**
     * Add a member. It reuses the address of a killed member if there is one, because
     * voters are identified by address.
     */
    public ChaosMember join() throws InterruptedException {
        MapQuorum guard = new MapQuorum(0);
        Config config = HazelcastConfigs.of(this.hazelcast);
        if (!this.portsOfKilled.isEmpty()) {
            ((ServerSocketEndpointConfig) Objects
                .requireNonNull(config.getAdvancedNetworkConfig().getEndpointConfigs().get(EndpointQualifier.MEMBER)))
                .setPort(this.portsOfKilled.remove());
        }
        if (this.settings.partitionTolerance().quorum(1) > 0) {
            HazelcastConfigs.protect(config, HUB, guard);
        }
        ChaosMember member = new ChaosMember(HazelcastMember.start(config), this.settings, guard, this.arbiter.get(),
                this.counts);
        member.hub.start();
        this.members.add(member);
        return member;
    }

    /** Terminate a member without notice, as a crash would. */
    public void kill(ChaosMember member) {
        this.members.remove(member);
        this.counts.setUnreliable(!HazelcastBackups.areComplete(member.instance));
        this.counts.kill(member);
        this.portsOfKilled.add(member.instance.getCluster().getLocalMember().getAddress().getPort());
        member.instance.getLifecycleService().terminate();
        this.counts.setUnreliable(false);
        // Stop the hub too, so that its resources do not accumulate in a long run.
        Thread.startVirtualThread(() -> stop(member, Duration.ofMillis(1)));
    }

    /** Drain and shut down a member asynchronously. */
    public CompletableFuture<Void> leave(ChaosMember member) {
        this.members.remove(member);
        return CompletableFuture.runAsync(() -> {
            stop(member, Duration.ofSeconds(30));
            member.instance.shutdown();
        }, Thread::startVirtualThread);
    }

    /**
     * Describe each member's view of the cluster and of the first three children
     * mentioned in a failure message.
     */
    public String describe(String complaint) {
        List<String> ids = CHILD.matcher(complaint).results().map(MatchResult::group).distinct().limit(3).toList();
        StringBuilder text = new StringBuilder();
        for (ChaosMember member : this.members) {
            text.append("%n%s sees %d members on %d nodes, %s".formatted(member.id(), member.hub.members().size(),
                    member.instance.getCluster().getMembers().size(), member.hub.quorum()));
            ids.forEach((id) -> text.append("%n  %s runs here: %s, %s".formatted(id,
                    member.workers.running().containsKey(ChildKey.of(id)), member.template.find(id))));
        }
        return text.toString();
    }

    private static void stop(ChaosMember member, Duration timeout) {
        try {
            member.hub.stop(timeout);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

    /** Terminate all members at once, so that none takes over the children of another. */
    @Override
    public void close() {
        this.members.parallelStream().forEach((member) -> member.instance.getLifecycleService().terminate());
        this.members.forEach((member) -> stop(member, Duration.ofMillis(1)));
    }

}
