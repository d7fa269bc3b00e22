package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntSupplier;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.support.SmallSizes;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic simulated cluster, driven by a seed. It connects the simulated
 * components, and adds and removes members. The {@link Invariants} are checked after
 * every event.
 */
final class Simulation {

    private static final String TRACED = System.getProperty("processhub.trace", "");

    private final Scheduler scheduler;

    private final @Nullable Bug bug;

    private final SimNetwork network;

    private final SimClient client;

    private final List<String> trace = new ArrayList<>();

    private final List<Instant> starts = new ArrayList<>();

    private int named;

    /**
     * The member name for each address. A member keeps its name when it restarts at
     * another address.
     */
    private final Map<String, String> names = new HashMap<>();

    private final Map<String, List<SimNode>> byPlace = new HashMap<>();

    private boolean keepsNodes;

    private long moves;

    private @Nullable SimChildTable childTable;

    private final StateContinuityCheck stateCheck = new StateContinuityCheck();

    private final SimArbiter arbiter;

    private final VoterSetTracker voterSets = new VoterSetTracker();

    private final EntityAudit entityAudit = new EntityAudit();

    private final SimEntityStore entityStore;

    private final SimSettings setup;

    private final Sides sides;

    private final Exemptions exemptions;

    private final Invariants invariants;

    private final Settling settling;

    private final SimUpstream upstream;

    Simulation(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        this.scheduler = new Scheduler(seed);
        this.bug = bug;
        this.upstream = new SimUpstream(this.scheduler);
        this.setup = new SimSettings(this.scheduler, bug, tolerance);
        this.client = new SimClient(this.setup.isQuorate());
        this.arbiter = new SimArbiter(this.scheduler,
                this.setup.isArbitrated() ? this.setup.newClock() : SimClock.exact(this.scheduler));
        this.entityStore = new SimEntityStore(this);
        this.exemptions = new Exemptions(this, this.scheduler);
        this.sides = new Sides(this, this.scheduler,
                new SimMap(this, this.scheduler, bug, this.exemptions::onRecordLost));
        this.network = new SimNetwork(this.scheduler, this.sides::node, bug);
        this.invariants = new Invariants(this, this.scheduler, this.setup);
        this.settling = new Settling(this, this.scheduler, this.setup);
    }

    /**
     * Run a seed, with small pages, batches and caches for half of all seeds. The choice
     * is independent of the remainders by which runs select their features.
     */
    static int withSizesOf(long seed, IntSupplier run) {
        if (new SplittableRandom(seed).nextBoolean()) {
            return run.getAsInt();
        }
        try (SmallSizes _ = SmallSizes.inThread(seed)) {
            return run.getAsInt();
        }
        catch (AssertionError ex) {
            throw new AssertionError("with small sizes, " + ex.getMessage(), ex);
        }
    }

    /** Make the children durable. */
    SimChildTable useChildTable() {
        this.childTable = new SimChildTable(this);
        this.client.expectOneStart();
        return this.childTable;
    }

    @Nullable SimChildTable childTable() {
        return this.childTable;
    }

    SimSettings setup() {
        return this.setup;
    }

    Sides sides() {
        return this.sides;
    }

    Exemptions exemptions() {
        return this.exemptions;
    }

    Invariants invariants() {
        return this.invariants;
    }

    Settling settling() {
        return this.settling;
    }

    @Nullable Bug bug() {
        return this.bug;
    }

    SimNetwork network() {
        return this.network;
    }

    SimClient client() {
        return this.client;
    }

    Scheduler scheduler() {
        return this.scheduler;
    }

    SimUpstream upstream() {
        return this.upstream;
    }

    SimArbiter arbiter() {
        return this.arbiter;
    }

    StateContinuityCheck stateCheck() {
        return this.stateCheck;
    }

    SimEntityStore entityStore() {
        return this.entityStore;
    }

    EntityAudit entityAudit() {
        return this.entityAudit;
    }

    /** Return the times at which members have started children or promoted standbys. */
    List<Instant> starts() {
        return this.starts;
    }

    VoterSetTracker voterSets() {
        return this.voterSets;
    }

    List<String> trace() {
        return this.trace;
    }

    /** Trace an event if it concerns the child named by {@code -Dprocesshub.trace}. */
    void trace(ChildKey key, String who, Object what) {
        if (key.value().equals(TRACED)) {
            note("   " + who + ": " + what);
        }
    }

    /** Trace a message if it mentions the traced child. */
    void traceMessage(String who, Object message) {
        if (!TRACED.isEmpty() && message.toString().matches(".*\\b" + TRACED + "\\b.*")) {
            note("   " + who + ": " + message);
        }
    }

    void note(String what) {
        this.trace.add(this.scheduler.now() + " " + what);
    }

    /** Return the live nodes that run the hub. */
    List<SimNode> alive() {
        List<SimNode> alive = new ArrayList<>();
        for (Side side : this.sides.all()) {
            side.collectAlive(alive);
        }
        if (this.keepsNodes) {
            alive.removeIf(SimNode::isWithoutHub);
        }
        return alive;
    }

    /** Let about half of the nodes stay in the cluster after their hub has stopped. */
    void keepNodes() {
        this.keepsNodes = true;
    }

    static ChildSpec spec(ChildKey key) {
        return ChildSpec.of(key.value(), "worker", Json.NULL);
    }

    /** Fail the run if a member reports an exception that was not injected. */
    void reported(Effect.LogFailure report) {
        if (!StrategyFaults.isInjected(report.failure())) {
            throw new AssertionError(report.what(), report.failure());
        }
    }

    /** Start the initial members, and let them discover each other. */
    void formCluster(int members) {
        for (int i = 0; i < members; i++) {
            join();
        }
        awaitDiscovery();
    }

    /**
     * Give the initial members time to discover each other. Members that have never met
     * may each create their own voter set, which no quorum strategy can prevent.
     */
    void awaitDiscovery() {
        if (this.setup.isQuorate()) {
            run(Duration.ofSeconds(5));
        }
    }

    SimNode join() {
        String place = "m" + ++this.named;
        return join(place, place);
    }

    /** Add a member to the side that has last been split off. */
    SimNode joinApart() {
        String place = "m" + ++this.named;
        return join(place, place, this.sides.all().getLast());
    }

    /** Add a node that does not run the hub. */
    SimNode joinWithoutHub() {
        String place = "n" + ++this.named;
        Side side = this.sides.first();
        SimNode node = new SimNode(this, side, place, place, this.setup.settings(place));
        node.dismissHub();
        side.nodes().add(node);
        side.announce();
        return node;
    }

    private SimNode join(String name, String place) {
        boolean empty = this.sides.first().alive().isEmpty();
        return join(name, place, empty ? this.sides.all().getLast() : this.sides.first());
    }

    private SimNode join(String name, String place, Side side) {
        StrategyFaults moods = this.setup.strategyFaults();
        SimNode node = (moods == null) ? new SimNode(this, side, name, place, this.setup.settings(name))
                : moods.duringStart(() -> new SimNode(this, side, name, place, this.setup.settings(name)));
        note("join " + node.name());
        side.nodes().add(node);
        List<SimNode> earlier = this.byPlace.computeIfAbsent(place, (_) -> new ArrayList<>());
        if (this.setup.isArbitrated()) {
            node.signal(new CoordinatorInput.CrashedPredecessors(
                    earlier.stream().filter(SimNode::hasCrashed).map(SimNode::id).toList()));
        }
        earlier.add(node);
        if (this.setup.hasProbation()) {
            node.signal(new CoordinatorInput.BeginProbation());
        }
        if (this.setup.awaitsApplications()) {
            node.cordon(true);
        }
        side.notifyNode(node);
        side.announce();
        return node;
    }

    /** Kill a node. The cluster detects the crash after a delay. */
    void crash(SimNode node) {
        end(node);
        this.sides.detectLossAfter(node, 100, 600);
    }

    private void end(SimNode node) {
        note("crash " + node.name());
        List<ChildKey> stopped = this.exemptions.knownStopped();
        node.crash();
        node.side().map().crashed(node);
        this.exemptions.exemptUnknown(stopped);
    }

    /**
     * Kill a node. Its own side detects the crash immediately, and the other side never
     * does.
     */
    void crashUnseen(SimNode node) {
        end(node);
        node.side().remove(node);
    }

    /** Kill a node, and start a replacement at its address after a delay. */
    void restart(SimNode node) {
        crash(node);
        this.scheduler.after(this.scheduler.millis(50, 3000), () -> restartInPlace(node));
    }

    /** Kill a node. The cluster detects the crash immediately. */
    void kill(SimNode node) {
        crash(node);
        this.sides.all().forEach((side) -> side.remove(node));
    }

    /** Start a node at the address of a dead node, on the first side. */
    SimNode restartInPlace(SimNode dead) {
        return join(dead.place() + "#" + ++this.named, dead.place());
    }

    /** Start a node with the given node's name at a new address. */
    SimNode restartAtNewAddress(SimNode before) {
        String place = "m" + ++this.named;
        this.names.put(place, this.names.computeIfAbsent(before.place(), (first) -> first));
        return join(place, place);
    }

    /** Start a node with the name of {@code before} at the address of {@code dead}. */
    SimNode restartAt(SimNode before, SimNode dead) {
        this.names.put(dead.place(), this.names.computeIfAbsent(before.place(), (first) -> first));
        return restartInPlace(dead);
    }

    /** Return the labels of the member at the given address. */
    Map<String, String> labels(String place) {
        return Map.of(Member.NAME_LABEL, this.names.getOrDefault(place, place));
    }

    /** Start a node at the address of a dead node, on the same side as {@code beside}. */
    SimNode restartInPlace(SimNode dead, SimNode beside) {
        return join(dead.place() + "#" + ++this.named, dead.place(), beside.side());
    }

    /** Remove a node that has finished draining. */
    void left(SimNode node) {
        note("left " + node.name());
        if (node.children().isWorking()) {
            throw new AssertionError(node.name() + " left with children: " + node.running());
        }
        // A stuck child keeps its hub running unless the JVM exits.
        if (this.keepsNodes && this.scheduler.chance(0.5) && node.children().isEmpty()) {
            node.dismissHub();
            return;
        }
        List<ChildKey> stopped = this.exemptions.knownStopped();
        node.side().map().evacuate(node, node.side().alive().stream().filter((other) -> other != node).toList());
        node.crash();
        this.sides.all().forEach((side) -> side.remove(node));
        this.exemptions.exemptUnknown(stopped);
    }

    /**
     * Request a manual move, which pins the child to the target until the membership
     * changes.
     */
    void move(SimNode node, ChildKey key, SimNode target) {
        note("move " + key + " to " + target.name() + ", asked for at " + node.name());
        this.settling.onManualMove();
        node.signal(new CoordinatorInput.Move(++this.moves, key, target.id()));
    }

    void run(Duration duration) {
        this.scheduler.run(duration, this.invariants::check);
    }

    /**
     * Return the maximum number of claims per child, based on all members that have ever
     * joined.
     */
    int maxClaims() {
        return Math.max(this.setup.maxReplicas(), this.setup.redundancy().copies(this.named));
    }

}
