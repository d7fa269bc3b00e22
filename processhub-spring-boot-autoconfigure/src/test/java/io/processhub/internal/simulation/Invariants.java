package io.processhub.internal.simulation;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;

/** The safety properties that are checked after every simulated event. */
final class Invariants {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimSettings setup;

    private final Map<ChildKey, Activation> lastActive = new HashMap<>();

    /**
     * Until this time a child may be active twice, because the arbiter has lost the
     * record of which side won.
     */
    private Instant doubtUntil = Instant.MIN;

    private long checked;

    Invariants(Simulation simulation, Scheduler scheduler, SimSettings setup) {
        this.simulation = simulation;
        this.scheduler = scheduler;
        this.setup = setup;
    }

    void check() {
        if (this.setup.isQuorate() && this.setup.hasOneActive()) {
            checkActive();
        }
        if (this.setup.isQuorate()) {
            return;
        }
        long changes = 0;
        for (SimNode node : this.simulation.alive()) {
            changes += node.changes();
        }
        if (changes == this.checked) {
            return;
        }
        this.checked = changes;
        if (!this.simulation.exemptions().isExemptDueToPartition()) {
            // A stale view can revive an entity next to a new activation.
            ReplicaInventory.running(this.simulation.alive(), false)
                .checkLimits(this.simulation.maxClaims(), this.setup.hasOneActive(),
                        (key) -> this.simulation.exemptions().isExempt(key) || EntityKeys.isEntity(key));
        }
    }

    /**
     * Fail over to a database replica that lacks the latest arbiter record. Both sides
     * may continue until they query the database again or their outage timeout expires.
     */
    void failOver() {
        if (this.simulation.arbiter().failOver()) {
            this.simulation.note("the arbiter loses its latest record");
            this.doubtUntil = this.scheduler.now().plus(this.setup.tolerance().arbiterOutage().orElseThrow());
        }
    }

    /**
     * Check that no child is active twice, which a quorum strategy guarantees under any
     * network fault.
     */
    private void checkActive() {
        if (this.scheduler.now().isBefore(this.doubtUntil)) {
            this.lastActive.clear();
            return;
        }
        Map<ChildKey, SimNode> seen = new HashMap<>();
        for (SimNode node : this.simulation.alive()) {
            node.forEachActive((key, epoch) -> {
                SimNode other = seen.put(key, node);
                if (other != null) {
                    throw new AssertionError("two active " + key + ": " + other.name() + " and " + node.name());
                }
                // An entity does nothing until its store has accepted the epoch.
                if (!EntityKeys.isEntity(key)) {
                    checkOrder(key, epoch, node);
                }
            });
        }
    }

    /**
     * Check that no child is active under an outdated epoch or one that another member
     * has used.
     */
    private void checkOrder(ChildKey key, long epoch, SimNode node) {
        Activation last = this.lastActive.put(key, new Activation(epoch, node));
        if (last != null && (last.epoch() > epoch || last.epoch() == epoch && last.node() != node)) {
            throw new AssertionError(key + " active under " + epoch + " on " + node.name() + " after " + last.epoch()
                    + " on " + last.node().name());
        }
    }

    /** Return whether the child has been active under this epoch or a later one. */
    boolean wasActive(ChildKey key, long epoch) {
        Activation last = this.lastActive.get(key);
        return last != null && last.epoch() >= epoch;
    }

    private record Activation(long epoch, SimNode node) {
    }

}
