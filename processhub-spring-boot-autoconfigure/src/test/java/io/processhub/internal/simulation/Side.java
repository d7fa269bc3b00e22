package io.processhub.internal.simulation;

import java.util.ArrayList;
import java.util.List;

import io.processhub.internal.protocol.CoordinatorInput;

/**
 * One side of the network, mostly the only one: nodes that reach each other, and the map
 * they share.
 */
final class Side {

    private final Scheduler scheduler;

    private final SimMap map;

    /**
     * Nodes that the cluster counts as its own, eldest first; some may be dead or cut
     * off, and not missed yet.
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

    /** Asked after every event: a stream would take longer than the rest of the check. */
    void collectAlive(List<SimNode> alive) {
        for (SimNode node : this.nodes) {
            if (node.isAlive() && node.side() == this) {
                alive.add(node);
            }
        }
    }

    /**
     * Tells every node who is there, each in its own time, and never old news after new.
     */
    void announce() {
        this.map.nodes(List.copyOf(this.nodes));
        for (SimNode node : alive()) {
            this.scheduler.after(this.scheduler.millis(0, 100), () -> tell(node));
        }
    }

    void tell(SimNode node) {
        if (node.side() == this) {
            node.signal(new CoordinatorInput.Repartitioning(true));
            if (this.scheduler.chance(0.9)) {
                // else it is never heard of again
                this.scheduler.after(this.scheduler.millis(0, 3000),
                        () -> node.signal(new CoordinatorInput.Repartitioning(false)));
            }
            node.signal(new CoordinatorInput.NodesChanged(node.address(),
                    this.nodes.stream().map(SimNode::address).toList()));
        }
    }

    /** The cluster has missed a node. */
    void remove(SimNode node) {
        if (this.nodes.remove(node)) {
            announce();
        }
    }

}
