package io.processhub.internal.simulation;

import java.util.ArrayList;
import java.util.List;

import io.processhub.internal.core.loop.CoordinatorInput;

/**
 * One side of a network partition, or the whole cluster: a group of connected nodes and
 * the map that they share.
 */
final class Side {

    private final Scheduler scheduler;

    private final SimMap map;

    /**
     * The cluster's member list, oldest first. It may include dead or partitioned nodes
     * that have not been detected yet.
     */
    private final List<SimNode> nodes = new ArrayList<>();

    private final SimStates states = new SimStates();

    Side(Scheduler scheduler, SimMap map) {
        this.scheduler = scheduler;
        this.map = map;
    }

    SimMap map() {
        return this.map;
    }

    SimStates states() {
        return this.states;
    }

    List<SimNode> nodes() {
        return this.nodes;
    }

    List<SimNode> alive() {
        List<SimNode> alive = new ArrayList<>(this.nodes.size());
        collectAlive(alive);
        return alive;
    }

    /**
     * Uses a loop because it runs after every event, where a stream would cost more than
     * the rest of the check.
     */
    void collectAlive(List<SimNode> alive) {
        for (SimNode node : this.nodes) {
            if (node.isAlive() && node.side() == this) {
                alive.add(node);
            }
        }
    }

    /**
     * Send the current member list to every node after a random delay. A node never
     * receives an older list after a newer one.
     */
    void announce() {
        this.map.nodes(List.copyOf(this.nodes));
        for (SimNode node : alive()) {
            this.scheduler.after(this.scheduler.millis(0, 100), () -> notifyNode(node));
        }
    }

    void notifyNode(SimNode node) {
        if (node.side() == this) {
            node.signal(new CoordinatorInput.Repartitioning(true));
            if (this.scheduler.chance(0.9)) {
                // Otherwise the end of the repartitioning is never reported.
                this.scheduler.after(this.scheduler.millis(0, 3000),
                        () -> node.signal(new CoordinatorInput.Repartitioning(false)));
            }
            node.signal(new CoordinatorInput.NodesChanged(node.address(),
                    this.nodes.stream().map(SimNode::address).toList()));
        }
    }

    /** Remove a node whose failure the cluster has detected. */
    void remove(SimNode node) {
        if (this.nodes.remove(node)) {
            announce();
        }
    }

}
