package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionStrategy;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubEvent;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.protocol.MemberProfile;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.status.StallStep;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.restart.ExitReason;

/**
 * A test harness for the coordinator of member a. It passes inputs to the coordinator,
 * buffers the resulting effects until the test takes them, and stubs the registry map.
 */
public final class CoordinatorHarness {

    public static final Member A = member("a");

    public static final Member B = member("b");

    public static final RestartPolicy TWO_RESTARTS = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 2,
            Duration.ofSeconds(4), new RestartPolicy.Backoff(Duration.ofMillis(100), 2, Duration.ofSeconds(1), 0));

    private final RegistryView view = new RegistryView();

    private final HubCoordinator coordinator;

    private boolean hasListeners = true;

    private final StubRegistryMap map = new StubRegistryMap();

    private final List<Effect> effects = new ArrayList<>();

    private final Set<ChildKey> busy = new HashSet<>();

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private CoordinatorHarness() {
        this(new Singularity());
    }

    private CoordinatorHarness(RedundancyStrategy redundancy) {
        this(redundancy, new ColdSwap(1000), new Divergence());
    }

    private CoordinatorHarness(RedundancyStrategy redundancy, MigrationStrategy migration,
            PartitionToleranceStrategy tolerance) {
        this(new ConsistentHashing(), redundancy, migration, tolerance);
    }

    private CoordinatorHarness(DistributionStrategy distribution, RedundancyStrategy redundancy,
            MigrationStrategy migration, PartitionToleranceStrategy tolerance) {
        this.coordinator = new HubCoordinator(
                new HubSettings("hub", distribution, redundancy, migration, new PubSub(), tolerance,
                        LeaseSettings.DEFAULT, TWO_RESTARTS),
                A.withNode(""), this.view, (kind) -> this.hasListeners, 0);
    }

    public static Member member(String name) {
        return new Member(new MemberId(name + "#boot"), "node-" + name, name);
    }

    public static ChildSpec spec(int number) {
        return ChildSpec.of("child-" + number, "worker", Json.NULL);
    }

    /** Create member a before it has received a node list. */
    public static CoordinatorHarness beforeDiscovery() {
        return new CoordinatorHarness();
    }

    /** Create member a as the only member. */
    public static CoordinatorHarness alone() {
        CoordinatorHarness one = beforeDiscovery();
        one.nodes(A);
        return one;
    }

    /**
     * Create member a as the only member, with the given partition tolerance strategy.
     */
    public static CoordinatorHarness under(PartitionToleranceStrategy tolerance) {
        CoordinatorHarness one = new CoordinatorHarness(new Singularity(), new ColdSwap(), tolerance);
        one.nodes(A);
        return one;
    }

    /** Create member a after b has joined, with the given migration strategy. */
    public static CoordinatorHarness withB(MigrationStrategy migration) {
        return new CoordinatorHarness(new Singularity(), migration, new Divergence()).meetB();
    }

    /** Create member a as the only member, without event listeners. */
    public static CoordinatorHarness withoutListeners() {
        CoordinatorHarness one = alone();
        one.hasListeners = false;
        return one;
    }

    /** Create member a after b has joined, with the given distribution strategy. */
    public static CoordinatorHarness withB(DistributionStrategy distribution) {
        return new CoordinatorHarness(distribution, new Singularity(), new ColdSwap(1000), new Divergence()).meetB();
    }

    /** Create member a after b has joined. */
    public static CoordinatorHarness withB() {
        return beforeDiscovery().meetB();
    }

    /** Create member a after b has joined, with the given redundancy strategy. */
    public static CoordinatorHarness withB(RedundancyStrategy redundancy) {
        return new CoordinatorHarness(redundancy).meetB();
    }

    /**
     * Create member a after b has joined, with the given redundancy and migration
     * strategies.
     */
    public static CoordinatorHarness withB(RedundancyStrategy redundancy, MigrationStrategy migration) {
        return new CoordinatorHarness(redundancy, migration, new Divergence()).meetB();
    }

    private CoordinatorHarness meetB() {
        nodes(A);
        join(B);
        takeAll();
        return this;
    }

    /** Create the claim of a first incarnation that is running. */
    public static Claim claim(Member member, long epoch, Role role) {
        return new Claim(member.id(), epoch, role, Claim.State.RUNNING, 1, null);
    }

    /** Put a record into both the map and the view. */
    public void receiveRecord(ChildRecord row) {
        this.map.put(row);
        receive(new Message.Records(List.of(row)));
    }

    public RegistryView view() {
        return this.view;
    }

    public Instant now() {
        return this.now;
    }

    boolean isRedistributing() {
        return this.coordinator.isRedistributing();
    }

    boolean isSynchronized() {
        return this.coordinator.registry().firstSync().isComplete();
    }

    public boolean isQuorumHeld() {
        return this.coordinator.quorum().held();
    }

    public Map<StallStep, Integer> stalled() {
        return this.coordinator.stalledChildren();
    }

    Instant nextTick() {
        return this.coordinator.nextTick();
    }

    public int localChildren() {
        return this.coordinator.localChildren();
    }

    List<Member> membersByAge() {
        return this.coordinator.members();
    }

    /** Make a child report the end of its work only when the test does. */
    public void keepBusy(ChildKey key) {
        this.busy.add(key);
    }

    public void receive(CoordinatorInput... signals) {
        List<Effect> results = this.coordinator.on(List.of(signals), this.now, Outbox.BATCH.get());
        this.effects.addAll(results);
        CoordinatorInput[] idle = results.stream()
            .flatMap((effect) -> (effect instanceof Effect.AwaitWork await && !this.busy.contains(await.key()))
                    ? Stream.of(new CoordinatorInput.WorkEnded(await.key(), await.epoch(), await.incarnation())) : null)
            .toArray(CoordinatorInput[]::new);
        if (idle.length > 0) {
            receive(idle);
        }
    }

    /**
     * Run one iteration that reconciles at most the given number of children, and return
     * whether more remain.
     */
    public boolean step(int limit, CoordinatorInput signal) {
        this.effects.addAll(this.coordinator.on(List.of(signal), this.now, limit));
        return this.coordinator.hasBacklog();
    }

    public void receive(Message message) {
        receive(new CoordinatorInput.Received(message));
    }

    public void nodes(Member... members) {
        receive(new CoordinatorInput.NodesChanged(A.node(), List.of(members).stream().map(Member::node).toList()));
    }

    public void join(Member member) {
        nodes(A, member);
        receive(new Message.Hello(member, true, false, false, false, MemberProfile.NONE, false));
    }

    public void advance(Duration duration) {
        this.now = this.now.plus(duration);
    }

    public void tickAfter(Duration duration) {
        this.now = this.now.plus(duration);
        receive(new CoordinatorInput.Tick());
    }

    /** Remove and return all buffered effects. */
    public List<Effect> takeAll() {
        List<Effect> all = List.copyOf(this.effects);
        this.effects.clear();
        return all;
    }

    /** Remove and return the buffered effects of one type. */
    public <E extends Effect> List<E> take(Class<E> kind) {
        List<E> taken = this.effects.stream().filter(kind::isInstance).map(kind::cast).toList();
        this.effects.removeIf(kind::isInstance);
        return taken;
    }

    /** Remove all buffered events, and return those of one type. */
    public <E extends ProcessHubEvent> List<E> published(Class<E> kind) {
        return take(Effect.PublishEvent.class).stream()
            .map(Effect.PublishEvent::event)
            .filter(kind::isInstance)
            .map(kind::cast)
            .toList();
    }

    /** Return the buffered messages of one type to a member, without removing them. */
    public <M extends Message> List<M> sent(Member to, Class<M> kind) {
        return this.effects.stream()
            .filter(Effect.Send.class::isInstance)
            .map(Effect.Send.class::cast)
            .filter((send) -> send.node().equals(to.node()))
            .map(Effect.Send::message)
            .filter(kind::isInstance)
            .map(kind::cast)
            .toList();
    }

    /**
     * Put records of children that run on the given member into both the map and the
     * view.
     */
    public void runsOn(Member member, int children) {
        List<ChildRecord> rows = new ArrayList<>();
        for (int i = 0; i < children; i++) {
            Claim claim = new Claim(member.id(), 10, Role.ACTIVE, Claim.State.RUNNING, 1, null);
            rows.add(new ChildRecord(spec(i), 10, 1, List.of(claim), 7, 0));
        }
        rows.forEach(this.map::put);
        receive(new Message.Records(rows));
    }

    /** Put a record into the map only. */
    public void inMap(ChildRecord row) {
        this.map.put(row);
    }

    /** Start the given number of children on member a. */
    public static CoordinatorHarness running(CoordinatorHarness one, int children) {
        one.runsOn(A, children);
        for (Effect.StartChild start : one.take(Effect.StartChild.class)) {
            one.receive(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(),
                    start.claim().incarnation()));
        }
        one.takeAll();
        return one;
    }

    /** Execute the pending map calls, deliver their responses, and return the calls. */
    public List<Effect.CallMap> completeMapCalls() {
        List<Effect.CallMap> calls = take(Effect.CallMap.class);
        calls.forEach((call) -> receive(this.map.execute(call)));
        return calls;
    }

    /** Deliver the messages that this member sent to itself. */
    public void deliverOwn() {
        List<Message> own = sent(A, Message.class);
        this.effects.removeIf((effect) -> effect instanceof Effect.Send send && send.node().equals(A.node()));
        own.forEach(this::receive);
    }

    /** Report the exit of every child that was asked to stop. */
    public List<Effect.StopChild> endStopped() {
        List<Effect.StopChild> stops = take(Effect.StopChild.class);
        receive(stops.stream()
            .map((stop) -> new CoordinatorInput.ChildExited(stop.key(), stop.epoch(), stop.incarnation(),
                    new ExitReason.Stopped()))
            .toArray(CoordinatorInput[]::new));
        return stops;
    }

    /**
     * Complete all pending migrations to the given member, and return the commands sent
     * to the map.
     */
    public List<RegistryCommand> moveAll(Member to) {
        List<RegistryCommand> commands = new ArrayList<>();
        for (List<Effect.StopChild> stops = endStopped(); !stops.isEmpty(); stops = endStopped()) {
            completeMapCalls().forEach((call) -> commands.addAll(call.commands()));
            receive(new Message.Arrived(to.id(), stops.stream().map(Effect.StopChild::key).toList()));
        }
        return commands;
    }

    public void fails(ChildSpec spec, long epoch, int incarnation) {
        receive(new CoordinatorInput.ChildExited(spec.key(), epoch, incarnation, new ExitReason.Failed("boom")));
    }

    public ChildRecord inMap(ChildSpec spec) {
        return this.map.row(spec);
    }

    /** Return the child's first claim in the map. */
    public Claim claimInMap(ChildSpec spec) {
        return inMap(spec).claims().getFirst();
    }

    /**
     * Return those of the first {@code count} children that {@code owner} owns among the
     * given members.
     */
    public static List<ChildSpec> ownedBy(Member owner, int count, Member... members) {
        List<ChildSpec> specs = specs(count);
        Map<ChildKey, List<Member>> owners = new ConsistentHashing().owners(specs, List.of(members), 1);
        return specs.stream().filter((spec) -> List.of(owner).equals(owners.get(spec.key()))).toList();
    }

    public static List<ChildSpec> specs(int count) {
        List<ChildSpec> specs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            specs.add(spec(i));
        }
        return specs;
    }

    public static List<ChildKey> keys(List<ChildSpec> specs) {
        return specs.stream().map(ChildSpec::key).toList();
    }

}
