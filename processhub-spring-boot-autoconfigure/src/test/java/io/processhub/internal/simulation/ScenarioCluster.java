package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.settings.LeaseSettings;

/**
 * A fixture for scripted scenarios: three connected voters on a network whose only faults
 * are those that the scenario injects.
 */
final class ScenarioCluster {

    /** The timeout for one step of a scenario. */
    private static final int STEP_TIMEOUT_MILLIS = 20_000;

    private final Simulation simulation;

    private final SimNode a;

    private final SimNode b;

    private final SimNode c;

    ScenarioCluster(long seed, PartitionToleranceStrategy tolerance) {
        this(seed, tolerance, new ColdSwap());
    }

    ScenarioCluster(long seed, PartitionToleranceStrategy tolerance, MigrationStrategy migration) {
        this.simulation = new Simulation(seed, null, tolerance);
        this.simulation.setup().useMigration(migration);
        this.simulation.setup().setClocks(Duration.ofMillis(1));
        this.simulation.network().calm();
        this.a = this.simulation.join();
        this.b = this.simulation.join();
        this.c = this.simulation.join();
        this.simulation.run(Duration.ofSeconds(10));
    }

    Simulation simulation() {
        return this.simulation;
    }

    /** Return the oldest member. */
    SimNode a() {
        return this.a;
    }

    SimNode b() {
        return this.b;
    }

    /** Return the youngest member. */
    SimNode c() {
        return this.c;
    }

    /**
     * Add a member, and give it time to become a voter if the strategy allows more
     * voters.
     */
    SimNode join() {
        SimNode another = this.simulation.join();
        advance(10_000);
        return another;
    }

    /**
     * Find a child key that belongs to {@code owner}, and to {@code next} when {@code
     * owner} is down.
     */
    ChildKey child(SimNode owner, SimNode next) {
        return children(owner, next, 1).getFirst();
    }

    /** Like {@link #child}, for several keys. */
    List<ChildKey> children(SimNode owner, SimNode next, int count) {
        List<Member> members = this.a.members();
        List<Member> others = members.stream().filter((member) -> !member.id().equals(owner.id())).toList();
        return IntStream.range(0, 1000)
            .mapToObj((i) -> ChildKey.of("k" + i))
            .filter((key) -> owner(key, members).equals(owner.id()) && owner(key, others).equals(next.id()))
            .limit(count)
            .toList();
    }

    static MemberId owner(ChildKey key, List<Member> members) {
        List<ChildSpec> specs = List.of(Simulation.spec(key));
        List<Member> owners = new ConsistentHashing(32).owners(specs, members, 1).getOrDefault(key, List.of());
        return owners.getFirst().id();
    }

    /** Request the start of a child on its owner. */
    void start(ChildKey key, SimNode owner) {
        this.simulation.client().start(owner, List.of(Simulation.spec(key)));
    }

    /**
     * Start a child, and wait until it is active on its owner and its claim is in every
     * view.
     */
    void run(ChildKey key, SimNode owner) {
        start(key, owner);
        awaitActive(key, owner);
        await(key + " known to all",
                () -> this.simulation.alive().stream().allMatch((node) -> isClaimKnown(key, node)));
    }

    /** Select a {@link #child} and {@link #run} it on its owner. */
    ChildKey runChild(SimNode owner, SimNode next) {
        ChildKey key = child(owner, next);
        run(key, owner);
        return key;
    }

    private static boolean isClaimKnown(ChildKey key, SimNode node) {
        ChildRecord row = node.view().get(key);
        return row != null && !row.claims().isEmpty();
    }

    void awaitActive(ChildKey key, SimNode node) {
        await(key + " active on " + node.name(),
                () -> (this.simulation.setup().isQuorate() ? node.active() : node.running()).containsKey(key));
    }

    void awaitQuorum(SimNode... nodes) {
        await("a quorum", () -> Stream.of(nodes).allMatch((node) -> node.quorum().held()));
    }

    /**
     * Pause a member until the arbiter has recorded its eviction, and for some more time.
     */
    void pauseUntilEvicted(SimNode node, int moreMillis) {
        long records = this.simulation.arbiter().replacements();
        node.pause();
        await("eviction of " + node.name(), () -> this.simulation.arbiter().replacements() > records);
        this.simulation.scheduler()
            .after(Duration.ofMillis(moreMillis), () -> node.resume(LeaseSettings.DEFAULT.removalTimeout()));
    }

    /** Wait until a member has just renewed its lease. */
    void awaitRenewal(SimNode node) {
        await("lease of " + node.name(), () -> node.leaseLeft().toMillis() > 960);
    }

    /** Drop matching messages from now on. */
    void dropMessages(BiPredicate<SimNode, AddressedMessage> lost) {
        this.simulation.network()
            .delayRule((from, to, message) -> lost.test(from, new AddressedMessage(to, message)) ? DelayRule.LOST
                    : Duration.ZERO);
    }

    /** A message and its destination address. */
    record AddressedMessage(String to, Message message) {

        boolean to(SimNode node) {
            return this.to.equals(node.address());
        }

    }

    /**
     * Advance time until the condition holds. A timeout means that the scenario is
     * broken, so it is not reported as an {@link AssertionError}.
     */
    void await(String what, BooleanSupplier condition) {
        if (!advanceUntil(STEP_TIMEOUT_MILLIS, condition)) {
            throw new IllegalStateException("Timed out waiting for: " + what);
        }
    }

    /**
     * Advance time until the condition holds or the timeout expires, and return whether
     * it holds.
     */
    boolean advanceUntil(int millis, BooleanSupplier condition) {
        for (int i = 0; i < millis && !condition.getAsBoolean(); i++) {
            advance(1);
        }
        return condition.getAsBoolean();
    }

    void advance(int millis) {
        this.simulation.run(Duration.ofMillis(millis));
    }

}
