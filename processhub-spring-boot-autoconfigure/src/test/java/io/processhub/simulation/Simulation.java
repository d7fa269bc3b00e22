package io.processhub.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionStrategy;
import io.processhub.Json;
import io.processhub.LongRun;
import io.processhub.Member;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.SynchronizationStrategy;
import io.processhub.coordination.HubSettings;
import io.processhub.coordination.LeaseSettings;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.migration.ColdSwap;
import io.processhub.protocol.Effect;
import io.processhub.protocol.OwnerStrategies;
import io.processhub.protocol.SharedSettings;
import io.processhub.protocol.Signal;
import io.processhub.redundancy.Singularity;
import io.processhub.synchronization.PubSub;
import org.jspecify.annotations.Nullable;

/**
 * A cluster under overlapping faults, from a seed. What must always hold is checked after
 * every event.
 */
final class Simulation {

    private static final Duration QUIET = Duration.ofSeconds(60);

    private static final Duration LOOK = Duration.ofSeconds(5);

    /** What is as it should be stays so: only a long run makes sure for longer. */
    private static final Duration LEAST_QUIET = Duration.ofSeconds(LongRun.size(5, 60));

    /** Seconds within which members that can have a quorum have one. */
    private static final int MOST_ROUNDS = 60;

    /** Then not even a message is late, so that nobody happens to lose a lease. */
    private static final Duration CALM = Duration.ofSeconds(10);

    private static final String TRACED = System.getProperty("processhub.trace", "");

    private final Scheduler scheduler;

    private final @Nullable Bug bug;

    private final SimNetwork network;

    private final SimClient client;

    private final List<String> trace = new ArrayList<>();

    /** Children of which the map has lost a row: for half a minute two may run. */
    private final Map<ChildKey, Instant> excused = new HashMap<>();

    /** Both sides of a split, or the only one. */
    private final List<Side> sides = new ArrayList<>();

    private int named;

    /** Names that members keep wherever they come back, by their addresses. */
    private final Map<String, String> names = new HashMap<>();

    private boolean healing;

    private boolean keepsNodes;

    private boolean differing;

    private boolean moved;

    private long moves;

    private Member.Application application = Member.Application.UNKNOWN;

    private Instant apartUntil = Instant.MIN;

    private long checked;

    private Duration clocksOff = Duration.ofSeconds(2);

    private final PartitionToleranceStrategy tolerance;

    private SynchronizationStrategy synchronization = new PubSub(Duration.ofSeconds(5));

    private MigrationStrategy migration = new ColdSwap(5);

    private final SimMemory memory = new SimMemory();

    private final SimArbiter arbiter;

    private final HeardElectorates electorates = new HeardElectorates();

    private RedundancyStrategy redundancy = new Singularity();

    private final Map<ChildKey, Turn> lastActive = new HashMap<>();

    /** Until then two may be active, as the arbiter has forgotten which side lost. */
    private Instant doubtUntil = Instant.MIN;

    private RestartPolicy restart = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 100, Duration.ofSeconds(4),
            RestartPolicy.Backoff.DEFAULT);

    private double failingStarts;

    private LeaseSettings lease = LeaseSettings.DEFAULT;

    private Duration tombstoneRetention = HubSettings.TOMBSTONE_RETENTION;

    private @Nullable Moods moods;

    Simulation(long seed, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        this.tolerance = tolerance;
        this.client = new SimClient(isQuorate());
        this.scheduler = new Scheduler(seed);
        this.bug = bug;
        this.arbiter = new SimArbiter(this.scheduler, isArbitrated() ? newClock() : SimClock.exact(this.scheduler));
        this.sides.add(new Side(this.scheduler, new SimMap(this, this.scheduler, bug, this::lostRow)));
        this.network = new SimNetwork(this.scheduler, this::node, bug);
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

    SimArbiter arbiter() {
        return this.arbiter;
    }

    /** Whether a database says who votes, so that nobody else ever has to. */
    boolean isArbitrated() {
        return this.tolerance.arbiterOutage().isPresent();
    }

    SimMemory memory() {
        return this.memory;
    }

    HeardElectorates electorates() {
        return this.electorates;
    }

    List<String> trace() {
        return this.trace;
    }

    /**
     * Notes what happens to the child whose name is given by {@code -Dprocesshub.trace}.
     */
    void trace(ChildKey key, String who, Object what) {
        if (key.value().equals(TRACED)) {
            note("   " + who + ": " + what);
        }
    }

    /** Notes a message that names the traced child. */
    void traceMessage(String who, Object message) {
        if (!TRACED.isEmpty() && message.toString().matches(".*\\b" + TRACED + "\\b.*")) {
            note("   " + who + ": " + message);
        }
    }

    void note(String what) {
        this.trace.add(this.scheduler.now() + " " + what);
    }

    private @Nullable SimNode node(String address) {
        for (Side side : this.sides) {
            for (SimNode node : side.alive()) {
                if (node.address().equals(address)) {
                    return node;
                }
            }
        }
        return null;
    }

    /** Nodes on which the hub runs. */
    List<SimNode> alive() {
        List<SimNode> alive = new ArrayList<>();
        for (Side side : this.sides) {
            side.collectAlive(alive);
        }
        if (this.keepsNodes) {
            alive.removeIf(SimNode::isWithoutHub);
        }
        return alive;
    }

    /** Nodes stay in the cluster from now on when their hubs have ended, half of them. */
    void keepNodes() {
        this.keepsNodes = true;
    }

    /** Whether the map says that a child was stopped, on each side. */
    boolean isStopped(ChildKey key) {
        return this.sides.stream().allMatch((side) -> isRemoved(side.map().row(key)));
    }

    static ChildSpec spec(ChildKey key) {
        return ChildSpec.of(key.value(), "worker", Json.NULL);
    }

    /** Members go by different settings from now on, some by these and some by those. */
    void differ() {
        this.differing = true;
    }

    /** Virtual nodes of a member's own ring. */
    private int ring(String name) {
        return (this.differing && name.hashCode() % 2 == 0) ? 16 : 32;
    }

    /** What a member tells the others, so that all go by the ring of the eldest. */
    private SharedSettings shared(String name) {
        return (!this.differing || this.bug == Bug.SETTINGS_UNTOLD) ? SharedSettings.NONE
                : new SharedSettings(Map.of("ring", String.valueOf(ring(name))),
                        (theirs) -> new OwnerStrategies(
                                new ConsistentHashing(Integer.parseInt(theirs.getOrDefault("ring", ""))),
                                this.redundancy));
    }

    private HubSettings settings(String name) {
        return new HubSettings("sim", moody(DistributionStrategy.class, new ConsistentHashing(ring(name))),
                moody(RedundancyStrategy.class, this.redundancy), moody(MigrationStrategy.class, this.migration),
                moody(SynchronizationStrategy.class, this.synchronization),
                moody(PartitionToleranceStrategy.class, this.tolerance), this.lease, this.restart,
                HubSettings.HELLO_INTERVAL, HubSettings.RETRY_DELAY,
                (this.bug == Bug.NO_TOMBSTONES) ? Duration.ZERO : this.tombstoneRetention)
            .with(shared(name));
    }

    private <T> T moody(Class<T> contract, T strategy) {
        return (this.moods == null) ? strategy : this.moods.moody(contract, strategy);
    }

    /** Strategies of members that join from now on throw now and then. */
    void spoil(Set<String> thrown) {
        this.moods = new Moods(this.scheduler, thrown);
    }

    /** Something failed that the member has survived. */
    void reported(Effect.Report report) {
        if (!Moods.isToBlame(report.failure())) {
            throw new AssertionError(report.what(), report.failure());
        }
    }

    /**
     * Members that have never met may each found an electorate of their own: no quorum
     * strategy can know better.
     */
    void meet() {
        if (isQuorate()) {
            run(Duration.ofSeconds(5));
        }
    }

    SimNode join() {
        String place = "m" + ++this.named;
        return join(place, place);
    }

    /** A node comes on which the hub does not run. */
    SimNode joinWithoutHub() {
        String place = "n" + ++this.named;
        Side side = this.sides.getFirst();
        SimNode node = new SimNode(this, side, place, place, settings(place));
        node.dismissHub();
        side.nodes().add(node);
        side.announce();
        return node;
    }

    private SimNode join(String name, String place) {
        boolean empty = this.sides.getFirst().alive().isEmpty();
        return join(name, place, empty ? this.sides.getLast() : this.sides.getFirst());
    }

    private SimNode join(String name, String place, Side side) {
        SimNode node = (this.moods == null) ? new SimNode(this, side, name, place, settings(name))
                : this.moods.duringStart(() -> new SimNode(this, side, name, place, settings(name)));
        note("join " + node.name());
        side.nodes().add(node);
        side.tell(node);
        side.announce();
        return node;
    }

    /** Kills a node; the cluster misses it after a while. */
    void crash(SimNode node) {
        end(node);
        missSoon(node, 100, 600);
    }

    private void end(SimNode node) {
        note("crash " + node.name());
        List<ChildKey> stopped = knownStopped();
        node.crash();
        node.side().map().crashed(node);
        excuseUnknown(stopped);
    }

    /** Kills a node; those who are cut off from it notice nothing. */
    void crashUnseen(SimNode node) {
        end(node);
        node.side().remove(node);
    }

    /** Kills a node; another one comes up in its place. */
    void restart(SimNode node) {
        crash(node);
        this.scheduler.after(this.scheduler.millis(50, 3000), () -> succeed(node));
    }

    /** Kills a node, which is missed at once. */
    void kill(SimNode node) {
        crash(node);
        this.sides.forEach((side) -> side.remove(node));
    }

    /** Another node comes up in the place of one that is dead, on the first side. */
    SimNode succeed(SimNode dead) {
        return join(dead.place() + "#" + ++this.named, dead.place());
    }

    /** Another node comes up at a new address, by the name of this one. */
    SimNode comeBackElsewhere(SimNode before) {
        String place = "m" + ++this.named;
        this.names.put(place, this.names.computeIfAbsent(before.place(), (first) -> first));
        return join(place, place);
    }

    /** The same, at the address of one that is dead. */
    SimNode comeBackAt(SimNode before, SimNode dead) {
        this.names.put(dead.place(), this.names.computeIfAbsent(before.place(), (first) -> first));
        return succeed(dead);
    }

    /** What a member at an address tells of itself. */
    Map<String, String> labels(String place) {
        return Map.of(Member.NAME_LABEL, this.names.getOrDefault(place, place));
    }

    /**
     * Another node comes up in the place of one that is dead, where it reaches this one.
     */
    SimNode succeed(SimNode dead, SimNode beside) {
        return join(dead.place() + "#" + ++this.named, dead.place(), beside.side());
    }

    private void missSoon(SimNode node, int least, int most) {
        this.scheduler.after(this.scheduler.millis(least, most),
                () -> this.sides.stream()
                    .filter((side) -> !node.isAlive() || node.side() != side)
                    .forEach((side) -> side.remove(node)));
    }

    /** A node that has handed over its children leaves. */
    void left(SimNode node) {
        note("left " + node.name());
        if (node.isWorking()) {
            throw new AssertionError(node.name() + " left with children: " + node.running());
        }
        // a child that does not stop keeps its hub, unless the JVM ends
        if (this.keepsNodes && this.scheduler.chance(0.5) && node.hasNoChildren()) {
            node.dismissHub();
            return;
        }
        List<ChildKey> stopped = knownStopped();
        node.side().map().evacuate(node, node.side().alive().stream().filter((other) -> other != node).toList());
        node.crash();
        this.sides.forEach((side) -> side.remove(node));
        excuseUnknown(stopped);
    }

    /** Someone wants a child elsewhere; it stays there until members come or go. */
    void move(SimNode node, ChildKey key, SimNode target) {
        note("move " + key + " to " + target.name() + ", asked for at " + node.name());
        this.moved = true;
        node.signal(new Signal.Move(++this.moves, key, target.id()));
    }

    boolean isSplit() {
        return this.sides.size() > 1;
    }

    /**
     * Cuts the network in two. Each side goes on with its part of the map, and misses the
     * other after a while.
     */
    void split() {
        List<SimNode> alive = this.sides.getFirst().alive();
        if (alive.size() > 1) {
            split(alive.subList(0, 1 + this.scheduler.random().nextInt(alive.size() - 1)));
        }
    }

    /**
     * A node stops for so long that the others go on without it, as it does without them
     * when it wakes.
     */
    void freeze(SimNode node) {
        if (!isSplit() && alive().size() > 1) {
            Duration duration = this.scheduler.millis(5000, 12_000);
            note("freeze " + node.name() + " " + duration);
            node.pause(duration);
            split(List.of(node));
            this.scheduler.after(duration, this::heal);
        }
    }

    private void split(List<SimNode> away) {
        boolean refused = this.scheduler.chance(0.3);
        split(away, refused ? 5 : 300, refused ? 200 : 6000);
    }

    /**
     * Cuts some nodes off; each node is missed by the other side within so many
     * milliseconds.
     */
    void split(List<SimNode> away, int least, int most) {
        Side first = this.sides.getFirst();
        List<SimNode> alive = first.alive();
        note("split off " + away.stream().map(SimNode::name).toList());
        Side second = new Side(this.scheduler, first.map().copy());
        second.nodes().addAll(first.nodes());
        second.states().fill(first.states());
        this.memory.forget();
        this.sides.add(second);
        away.forEach((node) -> node.joins(second, node.address()));
        this.sides.forEach((side) -> side.map().cut());
        this.client.split(true);
        this.apartUntil = Instant.MAX;
        alive.forEach((node) -> missSoon(node, least, most));
    }

    /**
     * The cluster goes on without a node, which finds it again after a while, as after
     * any other split.
     */
    void remove(String address) {
        SimNode node = node(address);
        if (node != null && !isSplit()) {
            split(List.of(node), 5, 200);
            this.scheduler.after(Duration.ofSeconds(5), this::heal);
        }
    }

    /**
     * The network is whole again; after a while the smaller side joins the larger one,
     * each node under a new address.
     */
    void heal() {
        if (!isSplit() || this.healing) {
            return;
        }
        note("heal");
        this.healing = true;
        this.scheduler.after(this.scheduler.millis(6000, 10000), this::merge);
    }

    /** The smaller side joins the larger one. */
    void merge() {
        this.healing = false;
        boolean inOrder = this.sides.getFirst().alive().size() >= this.sides.getLast().alive().size();
        Side large = inOrder ? this.sides.getFirst() : this.sides.getLast();
        Side small = inOrder ? this.sides.getLast() : this.sides.getFirst();
        note("merge " + small.alive().stream().map(SimNode::name).toList());
        large.map().merge(small.map());
        large.states().fill(small.states());
        this.memory.forget();
        for (SimNode node : small.alive()) {
            node.joins(large, node.address() + "'");
            large.nodes().add(node);
        }
        this.sides.remove(small);
        large.announce();
        this.client.split(false);
        this.apartUntil = this.scheduler.now().plusSeconds(20);
    }

    private void lostRow(ChildRecord row) {
        this.excused.put(row.key(), this.scheduler.now().plusSeconds(30));
        this.client.forgetChange(row.key());
    }

    /**
     * What is in no row of the map and in no view is lost with the last who knew it.
     * @param known stopped children of which somebody knew before
     */
    private void excuseUnknown(List<ChildKey> known) {
        for (ChildKey key : List.copyOf(this.client.promised())) {
            boolean viewed = alive().stream().anyMatch((node) -> node.view().find(key).isPresent());
            if (this.sides.stream().allMatch((side) -> side.alive().isEmpty() || !side.map().knows(key)) && !viewed) {
                note("nobody alive knows " + key);
                this.client.excuse(key);
            }
        }
        known.stream().filter((key) -> !isKnownStopped(key)).forEach(this.client::excuseStopped);
    }

    private List<ChildKey> knownStopped() {
        return this.client.stopped().stream().filter(this::isKnownStopped).toList();
    }

    private boolean isKnownStopped(ChildKey key) {
        return alive().stream().anyMatch((node) -> isRemoved(node.view().row(key)))
                || this.sides.stream().anyMatch((side) -> !side.alive().isEmpty() && isRemoved(side.map().row(key)));
    }

    private static boolean isRemoved(@Nullable ChildRecord row) {
        return row != null && row.isRemoved();
    }

    /** Whether the map has lost the row of this child a moment ago. */
    boolean isExcused(ChildKey key) {
        return this.scheduler.now().isBefore(this.excused.getOrDefault(key, Instant.MIN));
    }

    /**
     * Whether both sides of a split may have given the same number to different things,
     * and have yet to sort that out.
     */
    boolean isExcusedAsApart() {
        return !isQuorate() && !this.apartUntil.isBefore(this.scheduler.now());
    }

    void run(Duration duration) {
        this.scheduler.run(duration, this::check);
    }

    /** Members that join from now on have this version of the application. */
    void deploy(String version, String... types) {
        this.application = new Member.Application("sim", version, Set.of(types), Set.of(), "",
                this.scheduler.now().toEpochMilli());
    }

    Member.Application application() {
        return this.application;
    }

    /** How children of members that join from now on move. */
    void moveBy(MigrationStrategy strategy) {
        this.migration = strategy;
    }

    /** Leases of members that join from now on. */
    void leaseBy(LeaseSettings settings) {
        this.lease = settings;
    }

    /** When members that join from now on forget what was stopped. */
    void forgetAfter(Duration retention) {
        this.tombstoneRetention = retention;
    }

    /** How news spread among members that join from now on. */
    void spreadBy(SynchronizationStrategy strategy) {
        this.synchronization = strategy;
    }

    /**
     * Many children cannot be started, and are tried by another member then, as are those
     * that fail twice within a short time.
     */
    void failStarts() {
        this.failingStarts = 0.3;
        this.restart = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 1, Duration.ofSeconds(4),
                RestartPolicy.Backoff.DEFAULT, RestartPolicy.Escalation.RELOCATE);
    }

    boolean isStartFailing() {
        return this.failingStarts > 0 && this.scheduler.chance(this.failingStarts);
    }

    /** A child goes where it stays until members come or go. */
    void guest() {
        this.moved = true;
    }

    /** Somebody has mended what made children fail. */
    private void restartParked() {
        this.failingStarts = 0;
        run(QUIET);
        alive().forEach((node) -> node.view()
            .list(node.id(), "", Integer.MAX_VALUE)
            .forEach((row) -> row.claims()
                .stream()
                .filter((claim) -> claim.state() == Claim.State.FAILED && claim.member().equals(node.id()))
                .forEach((claim) -> node.signal(new Signal.Restart(row.key(), node.id(), claim.epoch())))));
    }

    /**
     * How often a child asks for time before it moves: often where it is to be seen what
     * strategies are asked then.
     */
    double chanceOfDeferral() {
        return (this.moods == null) ? 0.1 : 0.4;
    }

    /** How many replicas children have, and what they are. */
    void replicateBy(RedundancyStrategy strategy) {
        this.redundancy = strategy;
    }

    /** Most claims that a child may have: all members that ever were count. */
    int mostClaims() {
        return this.redundancy.copies(this.named);
    }

    boolean hasOneActive() {
        return this.redundancy.hasOneActive();
    }

    /** Epochs of what everyone has forgotten rest on clocks that are this good. */
    void setClocks(Duration mostOff) {
        this.clocksOff = mostOff;
    }

    SimClock newClock() {
        return isQuorate() ? SimClock.skewed(this.scheduler, this.clocksOff) : SimClock.exact(this.scheduler);
    }

    boolean isQuorate() {
        return this.tolerance.quorum(1) > 0;
    }

    /**
     * A replica of the database takes over that lacks the last ruling. Both sides may go
     * on until each has asked it again, or for as long as they do without.
     */
    void failOver() {
        if (this.arbiter.failOver()) {
            note("the arbiter forgets its last ruling");
            this.doubtUntil = this.scheduler.now().plus(this.tolerance.arbiterOutage().orElseThrow());
        }
    }

    /** Under a quorum strategy two are never active, whatever the network does. */
    private void checkActive() {
        if (this.scheduler.now().isBefore(this.doubtUntil)) {
            this.lastActive.clear();
            return;
        }
        Map<ChildKey, SimNode> seen = new HashMap<>();
        for (SimNode node : alive()) {
            node.forEachActive((key, epoch) -> {
                SimNode other = seen.put(key, node);
                if (other != null) {
                    throw new AssertionError("two active " + key + ": " + other.name() + " and " + node.name());
                }
                checkOrder(key, epoch, node);
            });
        }
    }

    /** Nobody is active under an epoch that is past, or that somebody else had. */
    private void checkOrder(ChildKey key, long epoch, SimNode node) {
        Turn last = this.lastActive.put(key, new Turn(epoch, node));
        if (last != null && (last.epoch() > epoch || last.epoch() == epoch && last.node() != node)) {
            throw new AssertionError(key + " active under " + epoch + " on " + node.name() + " after " + last.epoch()
                    + " on " + last.node().name());
        }
    }

    /** Whether somebody was active under the epoch, or a later one. */
    boolean wasActive(ChildKey key, long epoch) {
        Turn last = this.lastActive.get(key);
        return last != null && last.epoch() >= epoch;
    }

    private record Turn(long epoch, SimNode node) {
    }

    private void check() {
        if (isQuorate() && hasOneActive()) {
            checkActive();
        }
        if (isQuorate()) {
            return;
        }
        long changes = 0;
        for (SimNode node : alive()) {
            changes += node.changes();
        }
        if (changes == this.checked) {
            return;
        }
        this.checked = changes;
        if (!isExcusedAsApart()) {
            Inventory.running(alive(), false).checkMost(mostClaims(), hasOneActive(), this::isExcused);
        }
    }

    /** As many make a quorum whenever that is fixed. */
    int leastMembers() {
        return this.tolerance.quorum(1);
    }

    /**
     * Whoever is in charge gives the cluster enough members. They have a quorum then,
     * unless too many voters were lost; only in that case, or by chance, someone has to
     * say how many members there are.
     */
    private void regainQuorum() {
        while (alive().stream().filter(SimNode::isStaying).count() < leastMembers()) {
            join();
        }
        run(Duration.ofSeconds(15));
        for (int i = 0; i < MOST_ROUNDS && !isHeldByAll(); i++) {
            run(Duration.ofSeconds(1));
        }
        if (!isHeldByAll()
                && (isArbitrated() || this.electorates.canGoOn(alive()) || this.electorates.canBeginAnew(alive()))) {
            throw new AssertionError(
                    "no quorum on " + withoutQuorum() + " though most voters are here: " + this.electorates);
        }
        if (!isHeldByAll() || this.scheduler.chance(0.2)) {
            resize();
        }
    }

    private List<String> withoutQuorum() {
        return staying().stream()
            .filter((node) -> !node.quorum().held())
            .map((node) -> node.name() + " " + node.quorum())
            .toList();
    }

    private boolean isHeldByAll() {
        return staying().stream().allMatch((node) -> node.quorum().held());
    }

    private List<SimNode> staying() {
        return alive().stream().filter(SimNode::isStaying).toList();
    }

    private void resize() {
        List<SimNode> staying = staying();
        note("reset cluster size to " + staying.size());
        staying.getFirst().signal(new Signal.ResetClusterSize(staying.size()));
    }

    /**
     * Lets time pass without faults, then compares everything with everything.
     * @param resized whether someone may say how many members there are: too many may
     * have been lost
     */
    void settle(boolean resized) {
        settle(resized, () -> {
        });
    }

    /** The same, with something that an operator does when all are together again. */
    void settle(boolean resized, Runnable whenWhole) {
        this.network.lossy(false);
        this.arbiter.calm();
        if (this.moods != null) {
            // those that asked for time are asked again
            run(Duration.ofSeconds(25));
            this.moods.end();
        }
        heal();
        if (resized && isQuorate()) {
            run(Duration.ofSeconds(15));
            regainQuorum();
        }
        whenWhole.run();
        if (this.failingStarts > 0) {
            restartParked();
        }
        if (this.moved) {
            run(QUIET);
            join();
        }
        awaitOrder();
        this.network.calm();
        run(CALM);
        compareAll();
    }

    private void awaitOrder() {
        Instant begin = this.scheduler.now();
        do {
            run(LOOK);
        }
        while (this.scheduler.now().isBefore(begin.plus(LEAST_QUIET))
                || this.scheduler.now().isBefore(begin.plus(QUIET)) && !isInOrder());
    }

    private boolean isInOrder() {
        try {
            compareAll();
            return true;
        }
        catch (AssertionError ex) {
            return false;
        }
    }

    /**
     * Lets time pass without faults, then compares everything with everything. Nobody
     * helps: those who are here must have a quorum by themselves.
     */
    void settleAlone() {
        this.arbiter.calm();
        run(QUIET);
        if (isArbitrated()) {
            // one late message can keep all of them from a quorum
            this.network.calm();
            run(CALM);
        }
        if (!isHeldByAll()) {
            throw new AssertionError("no quorum for good on " + withoutQuorum() + this.electorates);
        }
        this.network.calm();
        run(CALM);
        compareAll();
    }

    private void compareAll() {
        SimMap map = this.sides.getFirst().map();
        Inventory running = Inventory.running(alive(), true);
        running.checkMost(mostClaims(), hasOneActive(), (key) -> false);
        running.compare(Inventory.claims(map.rows()), "claims of the map");
        Set<String> here = alive().stream().map(SimNode::name).collect(Collectors.toCollection(TreeSet::new));
        for (SimNode node : alive()) {
            Set<String> known = node.members()
                .stream()
                .map((member) -> member.id().value())
                .collect(Collectors.toCollection(TreeSet::new));
            if (!known.equals(here)) {
                throw new AssertionError(node.name() + " knows members " + known + ", and there are " + here);
            }
            List<ChildRecord> rows = new ArrayList<>();
            node.view().forEach(rows::add);
            running.compare(Inventory.claims(rows), "view of " + node.name());
        }
        compareArguments(map);
        Set<ChildKey> missing = new TreeSet<>(this.client.promised());
        missing.removeAll(running.keys());
        if (!missing.isEmpty()) {
            throw new AssertionError("lost: " + missing + stories(missing));
        }
        Set<ChildKey> revived = new TreeSet<>(this.client.stopped());
        revived.retainAll(running.keys());
        revived.removeAll(this.network.startedTwice());
        if (!revived.isEmpty()) {
            throw new AssertionError("run though they were stopped: " + revived + stories(revived));
        }
        List<Member> members = alive().getFirst().members();
        running.checkOwners(new ConsistentHashing(ring(members.getFirst().id().value())), members,
                this.redundancy.copies(members.size()), hasOneActive());
    }

    /** Children run as the map says, and that says what was acknowledged last. */
    private void compareArguments(SimMap map) {
        Set<ChildKey> outdated = new TreeSet<>();
        map.rows().stream().filter(this.client::isOutdated).map(ChildRecord::key).forEach(outdated::add);
        for (SimNode node : alive()) {
            node.args().forEach((key, args) -> {
                ChildRecord row = map.row(key);
                if (row != null && !args.equals(String.valueOf(row.spec().args()))) {
                    outdated.add(key);
                }
            });
        }
        if (!outdated.isEmpty()) {
            throw new AssertionError("run as they should have before: " + outdated.stream()
                .map((key) -> key + " " + Optional.ofNullable(map.row(key)).map((row) -> row.spec().args()))
                .toList() + stories(outdated));
        }
    }

    private String stories(Set<ChildKey> keys) {
        StringBuilder text = new StringBuilder();
        for (ChildKey key : keys) {
            text.append("\n map: ").append(this.sides.getFirst().map().row(key));
            alive().forEach((node) -> text.append("\n ").append(node.name()).append(": ").append(node.view().row(key)));
        }
        return text.toString();
    }

}
