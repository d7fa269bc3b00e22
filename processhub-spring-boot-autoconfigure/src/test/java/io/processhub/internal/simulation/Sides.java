package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/** The sides of the cluster, and how the network is cut in two and made whole again. */
final class Sides {

    private final Simulation simulation;

    private final Scheduler scheduler;

    /** Both sides of a split, or the only one. */
    private final List<Side> all = new ArrayList<>();

    private boolean healing;

    private Instant apartUntil = Instant.MIN;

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

    /** Until then the sides of a split may not have sorted out what they did apart. */
    Instant apartUntil() {
        return this.apartUntil;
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

    /** Whether the map says that a child was stopped, on each side. */
    boolean isStopped(ChildKey key) {
        return this.all.stream().allMatch((side) -> Excuses.isRemoved(side.map().row(key)));
    }

    void missSoon(SimNode node, int least, int most) {
        this.scheduler.after(this.scheduler.millis(least, most),
                () -> this.all.stream()
                    .filter((side) -> !node.isAlive() || node.side() != side)
                    .forEach((side) -> side.remove(node)));
    }

    boolean isSplit() {
        return this.all.size() > 1;
    }

    /**
     * Cuts the network in two. Each side goes on with its part of the map, and misses the
     * other after a while.
     */
    void split() {
        List<SimNode> alive = this.all.getFirst().alive();
        if (alive.size() > 1) {
            split(alive.subList(0, 1 + this.scheduler.random().nextInt(alive.size() - 1)));
        }
    }

    /**
     * A node stops for so long that the others go on without it, as it does without them
     * when it wakes.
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
     * Cuts some nodes off; each node is missed by the other side within so many
     * milliseconds.
     */
    void split(List<SimNode> away, int least, int most) {
        Side first = this.all.getFirst();
        List<SimNode> alive = first.alive();
        this.simulation.note("split off " + away.stream().map(SimNode::name).toList());
        Side second = new Side(this.scheduler, first.map().copy());
        second.nodes().addAll(first.nodes());
        second.states().fill(first.states());
        this.simulation.memory().forget();
        this.all.add(second);
        away.forEach((node) -> node.joins(second, node.address()));
        this.all.forEach((side) -> side.map().cut());
        this.simulation.client().split(true);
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
        this.simulation.note("heal");
        this.healing = true;
        this.scheduler.after(this.scheduler.millis(6000, 10000), this::merge);
    }

    /** The smaller side joins the larger one. */
    void merge() {
        this.healing = false;
        boolean inOrder = this.all.getFirst().alive().size() >= this.all.getLast().alive().size();
        Side large = inOrder ? this.all.getFirst() : this.all.getLast();
        Side small = inOrder ? this.all.getLast() : this.all.getFirst();
        this.simulation.note("merge " + small.alive().stream().map(SimNode::name).toList());
        large.map().merge(small.map());
        large.states().fill(small.states());
        this.simulation.memory().forget();
        for (SimNode node : small.alive()) {
            node.joins(large, node.address() + "'");
            large.nodes().add(node);
        }
        this.all.remove(small);
        large.announce();
        this.simulation.client().split(false);
        this.apartUntil = this.scheduler.now().plusSeconds(20);
    }

}
