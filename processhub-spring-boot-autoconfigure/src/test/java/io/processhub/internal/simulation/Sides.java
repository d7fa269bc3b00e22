package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.Role;
import org.jspecify.annotations.Nullable;

/** Splits the simulated network into two sides and merges them again. */
final class Sides {

    private final Simulation simulation;

    private final Scheduler scheduler;

    /** Both sides during a partition, otherwise a single side. */
    private final List<Side> all = new ArrayList<>();

    private boolean healing;

    private Instant conflictsUntil = Instant.MIN;

    Sides(Simulation simulation, Scheduler scheduler, SimMap map) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.all.add(new Side(scheduler, map));
    }

    List<Side> all() {
        return this.all;
    }

    Side first() {
        return this.all.getFirst();
    }

    /** Return the time until which conflicts from a partition may remain unresolved. */
    Instant conflictsUntil() {
        return this.conflictsUntil;
    }

    @Nullable SimNode node(String address) {
        for (Side side : this.all) {
            for (SimNode node : side.alive()) {
                if (node.address().equals(address)) {
                    return node;
                }
            }
        }
        return null;
    }

    /** Return whether the map of every side records the child as stopped. */
    boolean isStopped(ChildKey key) {
        return this.all.stream().allMatch((side) -> Exemptions.isRemoved(side.map().row(key)));
    }

    void detectLossAfter(SimNode node, int least, int most) {
        this.scheduler.after(this.scheduler.millis(least, most),
                () -> this.all.stream()
                    .filter((side) -> !node.isAlive() || node.side() != side)
                    .forEach((side) -> side.remove(node)));
    }

    boolean isSplit() {
        return this.all.size() > 1;
    }

    /**
     * Partition the network at random. Each side continues with its part of the map and
     * detects the loss of the other after a delay.
     */
    void split() {
        List<SimNode> alive = this.all.getFirst().alive();
        if (alive.size() > 1) {
            split(alive.subList(0, 1 + this.scheduler.random().nextInt(alive.size() - 1)));
        }
    }

    /**
     * Pause a node for so long that the others remove it. When it resumes, it is on its
     * own side of a partition.
     */
    void freeze(SimNode node) {
        if (!isSplit() && this.simulation.alive().size() > 1) {
            Duration duration = this.scheduler.millis(5000, 12_000);
            this.simulation.note("freeze " + node.name() + " " + duration);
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
     * Partition the given nodes from the rest. The other side detects the loss of each
     * node after {@code least} to {@code most} milliseconds.
     */
    void split(List<SimNode> away, int least, int most) {
        Side first = this.all.getFirst();
        List<SimNode> alive = first.alive();
        this.simulation.note("split off " + away.stream().map(SimNode::name).toList());
        Side second = new Side(this.scheduler, first.map().copy());
        second.nodes().addAll(first.nodes());

        this.simulation.stateCheck().clear();
        this.all.add(second);
        away.forEach((node) -> node.joins(second, node.address()));
        this.all.forEach((side) -> side.map().cut());
        first.states()
            .split(second.states(), first.map()::holdsPartitionOf, second.map()::holdsPartitionOf,
                    (key) -> !this.simulation.setup().isQuorate() && alive.stream()
                        .map((node) -> node.children().find(key))
                        .filter((child) -> child != null && child.claim().role() == Role.ACTIVE)
                        .count() > 1);
        this.simulation.client().split(true);
        this.conflictsUntil = Instant.MAX;
        alive.forEach((node) -> detectLossAfter(node, least, most));
    }

    /**
     * Remove a node from the cluster. It rejoins after a delay, as after any other
     * partition.
     */
    void remove(SimNode remover, String address) {
        SimNode node = node(address);
        if (node != null && !isSplit()) {
            split(List.of(node), 5, 200);
            this.scheduler.after(Duration.ofSeconds(5), this::heal);
        }
        else {
            forget(remover, address);
        }
    }

    /** Remove a node from a member's list, if it is dead or on the other side. */
    void forget(SimNode member, String address) {
        Side side = member.side();
        List.copyOf(side.nodes())
            .stream()
            .filter((node) -> node.address().equals(address) && (!node.isAlive() || node.side() != side))
            .forEach(side::remove);
    }

    private static boolean stays(Side side) {
        return side.alive().stream().anyMatch((node) -> node.preference().stays());
    }

    /** Restore the network, and {@link #merge()} the sides after a delay. */
    void heal() {
        if (!isSplit() || this.healing) {
            return;
        }
        this.simulation.note("heal");
        this.healing = true;
        this.scheduler.after(this.scheduler.millis(6000, 10000), this::merge);
    }

    /**
     * Merge into the side that the arbiter has selected, or else into the larger one.
     * Each merged node gets a new address.
     */
    void merge() {
        this.healing = false;
        boolean inOrder = (stays(this.all.getFirst()) != stays(this.all.getLast())) ? stays(this.all.getFirst())
                : this.all.getFirst().alive().size() >= this.all.getLast().alive().size();
        Side large = inOrder ? this.all.getFirst() : this.all.getLast();
        Side small = inOrder ? this.all.getLast() : this.all.getFirst();
        this.simulation.note("merge " + small.alive().stream().map(SimNode::name).toList());
        large.map().merge(small.map());
        large.states().merge(small.states(), this.simulation.bug(), this.simulation.stateCheck()::hasEnded);
        this.simulation.stateCheck().clear();
        for (SimNode node : small.alive()) {
            node.joins(large, node.address() + "'");
            large.nodes().add(node);
        }
        this.all.remove(small);
        large.announce();
        this.simulation.client().split(false);
        this.conflictsUntil = this.scheduler.now().plusSeconds(20);
    }

}
