package io.processhub.support;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.SynchronizationStrategy;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.hazelcast.MapQuorum;
import io.processhub.internal.Templates;
import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.setup.ChildEnvironment;
import io.processhub.internal.member.setup.ClusterAccess;
import io.processhub.internal.member.setup.MemberDescription;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.partition.Divergence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * The harness for hubs without Spring. Each member of the hub has its own Hazelcast
 * member in this JVM.
 */
public class TestHubs implements AutoCloseable {

    private final HazelcastMembers nodes = new HazelcastMembers(0);

    private HazelcastSettings hazelcast = this.nodes.settings;

    private HubSettings settings;

    private final List<TestMember> members = new CopyOnWriteArrayList<>();

    private boolean recordRegistryEvents;

    private Supplier<Arbiter> arbiter = () -> Arbiter.NONE;

    private Function<StateStore, StateSettings> states = (store) -> TestStateSettings.of(store,
            new JsonStateSerializer(ValueJson.PLAIN), StateSettings.DEFAULT_MAX_STATE_SIZE, HandoverSettings.DEFAULT);

    public TestHubs() {
        this(RestartPolicy.DEFAULT);
    }

    public TestHubs(RestartPolicy restart) {
        this(restart, new ConsistentHashing());
    }

    public TestHubs(PartitionToleranceStrategy partitionTolerance) {
        this(new Singularity(), partitionTolerance);
    }

    public TestHubs(SynchronizationStrategy synchronization) {
        this(RestartPolicy.DEFAULT, new ConsistentHashing(), new Singularity(), new Divergence(), synchronization,
                new ColdSwap());
    }

    public TestHubs(RestartPolicy restart, DistributionStrategy distribution) {
        this(restart, distribution, new Singularity(), new Divergence(), new PubSub(Duration.ofSeconds(5)),
                new ColdSwap());
    }

    public TestHubs(RedundancyStrategy redundancy, PartitionToleranceStrategy partitionTolerance) {
        this(redundancy, partitionTolerance, new ColdSwap());
    }

    public TestHubs(RedundancyStrategy redundancy, PartitionToleranceStrategy partitionTolerance,
            MigrationStrategy migration) {
        this(RestartPolicy.DEFAULT, new ConsistentHashing(), redundancy, partitionTolerance,
                new PubSub(Duration.ofSeconds(5)), migration);
    }

    public TestHubs(MigrationStrategy migration) {
        this(new Singularity(), new Divergence(), migration);
    }

    public TestHubs(RestartPolicy restart, DistributionStrategy distribution, RedundancyStrategy redundancy,
            PartitionToleranceStrategy partitionTolerance, SynchronizationStrategy synchronization,
            MigrationStrategy migration) {
        this.settings = new HubSettings("test", distribution, redundancy, migration, synchronization,
                partitionTolerance, new LeaseSettings(TestCluster.LEASE, false), restart);
    }

    /** Share the cluster with any JVM that uses the same first port. */
    public final void shareCluster(int port) {
        this.hazelcast = this.hazelcast.withClusterName("shared-" + port).withPorts(port, FixedPlacement.PORTS);
    }

    /**
     * Disable the quarantine on members that join from now on, for tests that kill a
     * member every few seconds.
     */
    public final void disableQuarantine() {
        this.settings = this.settings.withCrashWindow(Duration.ZERO);
    }

    /**
     * Use the product's default lease of one second, for a test that concerns leases or
     * waits for them.
     */
    public final TestHubs withShortLease() {
        return withLease(LeaseSettings.DEFAULT);
    }

    /** Set the lease of members that join from now on. */
    public final TestHubs withLease(LeaseSettings lease) {
        HubSettings old = this.settings;
        this.settings = new HubSettings(old.hubId(), old.distribution(), old.redundancy(), old.migration(),
                old.synchronization(), old.partitionTolerance(), lease, old.restart())
            .withCrashWindow(old.crashWindow());
        return this;
    }

    /** Set the state configuration of members that join from now on. */
    public TestHubs withStateSettings(Function<StateStore, StateSettings> states) {
        this.states = states;
        return this;
    }

    /** Set the arbiter of members that join from now on. */
    public final TestHubs arbitratedBy(Supplier<Arbiter> arbiter) {
        this.arbiter = arbiter;
        return this;
    }

    /** Make members that join from now on record registry events too. */
    public TestHubs recordRegistryEvents() {
        this.recordRegistryEvents = true;
        return this;
    }

    /**
     * Records events. Like most applications, it does not subscribe to registry events
     * unless the test requests them.
     */
    private record Listener(ConcurrentLinkedQueue<ProcessHubEvent> events,
            boolean registryEvents) implements HubListener {

        @Override
        public void accept(ProcessHubEvent event) {
            this.events.add(event);
        }

        @Override
        public boolean wants(Class<? extends ProcessHubEvent> kind) {
            return this.registryEvents
                    || kind != ProcessHubEvent.RegistryInserted.class && kind != ProcessHubEvent.RegistryRemoved.class;
        }

    }

    /** The parts of a member that a subclass can wrap or replace. */
    public record Parts(Cluster cluster, RegistryMap map, StateStore store, HubListener listener) {
    }

    protected Parts customize(Parts parts, MemberPause pause) {
        return parts;
    }

    Config hazelcastConfig() {
        return HazelcastConfigs.of(this.hazelcast);
    }

    /** One member of the hub. */
    public final class TestMember {

        public final HazelcastInstance instance;

        public final TestChildTypes workers;

        public final LocalHub hub;

        public final ProcessHubTemplate template;

        public final ConcurrentLinkedQueue<ProcessHubEvent> events = new ConcurrentLinkedQueue<>();

        public final MapQuorum guard;

        /** Has an effect only in {@link ChaosHubs}. */
        public final MemberPause pause;

        private TestMember(HazelcastInstance instance, TestChildTypes workers, MapQuorum guard) {
            String id = TestHubs.this.settings.hubId();
            this.guard = guard;
            this.instance = instance;
            this.workers = workers;
            this.pause = new MemberPause(id);
            Parts parts = customize(new Parts(new HazelcastCluster(instance, id),
                    new HazelcastRegistryMap(instance, id, HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO),
                    new HazelcastStateStore(instance, id, HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO),
                    new Listener(this.events, TestHubs.this.recordRegistryEvents)), this.pause);
            this.hub = new LocalHub(TestHubs.this.settings,
                    new MemberDescription(1, Map.of(), Member.Application.UNKNOWN),
                    new ClusterAccess(parts.cluster(), parts.map(), guard, TestHubs.this.arbiter.get()),
                    new ChildEnvironment(workers, TestHubs.this.states.apply(parts.store()), ChildObserver.NONE,
                            ExecutionSettings.DEFAULT),
                    parts.listener());
            this.template = Templates.of(this.hub);
        }

        public MemberId id() {
            return this.hub.localMember().id();
        }

        /** Start one child, and fail unless it has started. */
        public void start(String id, String type) {
            startAll(List.of(ChildSpec.of(id, type, null)));
        }

        /** Start the children that {@link TestHubs#specs} returns. */
        public StartResult startAll(String prefix, String type, int count) {
            return startAll(specs(prefix, type, count));
        }

        public StartResult startAll(List<ChildSpec> specs) {
            return TestApplications
                .get(this.template.startAll(specs, StartOptions.defaults().timeout(TestApplications.LONG)))
                .orThrow();
        }

        /** Return the active claims in this member's view. */
        public Map<ChildKey, Claim> activeClaims() {
            Map<ChildKey, Claim> claims = new HashMap<>();
            this.template.children().forEach((row) -> row.active().ifPresent((claim) -> claims.put(row.key(), claim)));
            return claims;
        }

        public <E extends ProcessHubEvent> List<E> events(Class<E> type) {
            return this.events.stream().filter(type::isInstance).map(type::cast).toList();
        }

        /** Return a client for the {@link Tally} with the ID {@code t<number>}. */
        public TallyApi tally(int number) {
            return this.template.client(TallyApi.class, "t" + number);
        }

        /** Terminate the member without notice, as a crash would. */
        public void kill() {
            this.instance.getLifecycleService().terminate();
        }

        void stopHub(Duration timeout) {
            try {
                this.hub.stop(timeout);
            }
            catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
        }

    }

    public TestMember join() throws InterruptedException {
        return join(TestChildTypes::new);
    }

    /** Return children without arguments whose IDs are the prefix and a number from 0. */
    public static List<ChildSpec> specs(String prefix, String type, int count) {
        return IntStream.range(0, count).mapToObj((i) -> ChildSpec.of(prefix + i, type, null)).toList();
    }

    /** Add several members and return the first of them. */
    public TestMember join(int count) throws InterruptedException {
        TestMember first = join();
        for (int i = 1; i < count; i++) {
            join();
        }
        return first;
    }

    /** Add a member that can run {@link Tally} beans of the type {@code tally}. */
    public TestMember join(Tally.Behavior behavior) throws InterruptedException {
        return join("tally", (workers) -> new Tally(workers, behavior));
    }

    /** Add a member that can run beans of the given type. */
    public TestMember join(String type, TestChildTypes.BeanFactory beans) throws InterruptedException {
        return join(() -> new TestChildTypes().withBean(type, beans));
    }

    public TestMember join(Supplier<TestChildTypes> workers) throws InterruptedException {
        MapQuorum guard = new MapQuorum(0);
        Config config = hazelcastConfig();
        if (this.settings.partitionTolerance().quorum(1) > 0) {
            HazelcastConfigs.protect(config, this.settings.hubId(), guard);
        }
        return join(this.nodes.start(config), workers.get(), guard);
    }

    /** Add a member that uses a Hazelcast instance started by the test. */
    public TestMember join(HazelcastInstance instance, TestChildTypes workers) throws InterruptedException {
        return join(instance, workers, new MapQuorum(0));
    }

    private TestMember join(HazelcastInstance instance, TestChildTypes workers, MapQuorum guard)
            throws InterruptedException {
        TestMember member = new TestMember(instance, workers, guard);
        member.hub.start();
        this.members.add(member);
        awaitJoined();
        return member;
    }

    void awaitJoined() {
        awaitMembers(this.members.size());
    }

    /** Start a Hazelcast member without a hub. */
    public HazelcastInstance startHazelcast() {
        return this.nodes.start(HazelcastConfigs.of(this.hazelcast));
    }

    public List<TestMember> members() {
        return this.members;
    }

    public void awaitMembers(int count) {
        await().until(() -> this.members.stream().allMatch((member) -> member.hub.members().size() == count));
    }

    /**
     * Return whether every hub receives the votes of all members. Until then, quorum can
     * be lost briefly when a new voter has been added but has not voted yet.
     */
    public boolean haveAllVotes() {
        return this.members.stream()
            .map((member) -> member.hub.quorum())
            .allMatch((quorum) -> quorum.held() && quorum.visible() == this.members.size());
    }

    public void awaitVotes() {
        await().until(this::haveAllVotes);
    }

    /** Return the events of the given type on all members. */
    public <E extends ProcessHubEvent> List<E> events(Class<E> type) {
        return this.members.stream().flatMap((member) -> member.events(type).stream()).toList();
    }

    /** Return how many beans all members have created. */
    public int built() {
        return this.members.stream().mapToInt((member) -> member.workers.built()).sum();
    }

    /** Wait until the maps' backups are complete, so that a kill loses no data. */
    public void awaitBackups() {
        await().until(() -> HazelcastBackups.areComplete(this.members.getFirst().instance));
    }

    public void kill(TestMember member) {
        this.members.remove(member);
        member.kill();
    }

    public void leave(TestMember member) throws InterruptedException {
        leave(member, TestApplications.LONG);
    }

    /** Make a member leave, even if children remain on it after the timeout. */
    public void leave(TestMember member, Duration timeout) throws InterruptedException {
        this.members.remove(member);
        member.hub.stop(timeout);
        member.instance.shutdown();
    }

    /** Return the member that runs each child, and fail if a child runs twice. */
    public Map<ChildKey, MemberId> running() {
        Map<ChildKey, TestMember> running = new HashMap<>();
        for (TestMember member : this.members) {
            member.workers.running().keySet().forEach((key) -> {
                TestMember other = running.put(key, member);
                // Check again, because the child may have moved since the other member
                // was read.
                assertThat(other != null && other.workers.running().containsKey(key)).as("%s runs twice", key)
                    .isFalse();
            });
        }
        Map<ChildKey, MemberId> places = new HashMap<>();
        running.forEach((key, member) -> places.put(key, member.id()));
        return places;
    }

    /** Wait until the given number of children run and every view shows where. */
    public Map<ChildKey, MemberId> awaitRunning(int count) {

        // Return the verified snapshot, because another migration may already have begun.
        AtomicReference<Map<ChildKey, MemberId>> found = new AtomicReference<>(Map.of());
        await().untilAsserted(() -> {
            Map<ChildKey, MemberId> running = running();
            assertThat(running).hasSize(count);
            for (TestMember member : this.members) {
                assertThat(claims(member)).isEqualTo(running);
            }
            found.set(running);
        });
        return found.get();
    }

    public static Map<ChildKey, MemberId> claims(TestMember member) {
        Map<ChildKey, MemberId> claims = new HashMap<>();
        member.activeClaims().forEach((key, claim) -> claims.put(key, claim.member()));
        return claims;
    }

    /** Terminate all members at once, so that none takes over the children of another. */
    @Override
    public void close() {
        this.members.parallelStream().forEach(TestMember::kill);
        this.nodes.close();
        // Do not wait, because a hub tries for seconds to write its last checkpoints.
        this.members.forEach((member) -> Thread.startVirtualThread(() -> member.stopHub(Duration.ofMillis(1))));
    }

}
