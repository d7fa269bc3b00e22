package io.processhub.internal.simulation;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

import io.processhub.ChildKey;

/** What must always hold, checked after every event. */
final class Invariants {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final Setup setup;

    private final Map<ChildKey, Turn> lastActive = new HashMap<>();

    /** Until then two may be active, as the arbiter has forgotten which side lost. */
    private Instant doubtUntil = Instant.MIN;

    private long checked;

    Invariants(Simulation simulation, Scheduler scheduler, Setup setup) {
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
        if (!this.simulation.excuses().isExcusedAsApart()) {
            Inventory.running(this.simulation.alive(), false)
                .checkMost(this.simulation.mostClaims(), this.setup.hasOneActive(),
                        this.simulation.excuses()::isExcused);
        }
    }

    /**
     * A replica of the database takes over that lacks the last ruling. Both sides may go
     * on until each has asked it again, or for as long as they do without.
     */
    void failOver() {
        if (this.simulation.arbiter().failOver()) {
            this.simulation.note("the arbiter forgets its last ruling");
            this.doubtUntil = this.scheduler.now().plus(this.setup.tolerance().arbiterOutage().orElseThrow());
        }
    }

    /** Under a quorum strategy two are never active, whatever the network does. */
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

}
