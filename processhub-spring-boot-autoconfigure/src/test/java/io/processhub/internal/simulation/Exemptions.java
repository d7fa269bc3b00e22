package io.processhub.internal.simulation;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the cases that are exempt from the checks because the map lost data or the
 * cluster was partitioned.
 */
final class Exemptions {

    private final Simulation simulation;

    private final Scheduler scheduler;

    /**
     * Children whose record the map has lost, with the end of the 30 s in which they may
     * run twice.
     */
    private final Map<ChildKey, Instant> exemptUntil = new HashMap<>();

    Exemptions(Simulation simulation, Scheduler scheduler) {
        this.simulation = simulation;
        this.scheduler = scheduler;
    }

    void onRecordLost(ChildRecord row) {
        this.exemptUntil.put(row.key(), this.scheduler.now().plusSeconds(30));
        this.simulation.client().forgetChange(row.key());
    }

    /**
     * Exempt the children that are no longer in any map or view, because their data was
     * lost with the last member that held it.
     * @param known the stopped children whose tombstones existed before that member was
     * lost
     */
    void exemptUnknown(List<ChildKey> known) {
        for (ChildKey key : List.copyOf(this.simulation.client().expectedRunning())) {
            boolean viewed = this.simulation.alive().stream().anyMatch((node) -> node.view().find(key).isPresent());
            if (this.simulation.sides()
                .all()
                .stream()
                .allMatch((side) -> side.alive().isEmpty() || !side.map().knows(key)) && !viewed) {
                this.simulation.note("no live member has a record of " + key);
                this.simulation.client().exempt(key);
            }
        }
        known.stream().filter((key) -> !isKnownStopped(key)).forEach(this.simulation.client()::exemptStopped);
    }

    List<ChildKey> knownStopped() {
        return this.simulation.client().stopped().stream().filter(this::isKnownStopped).toList();
    }

    private boolean isKnownStopped(ChildKey key) {
        return this.simulation.alive().stream().anyMatch((node) -> isRemoved(node.view().get(key)))
                || this.simulation.sides()
                    .all()
                    .stream()
                    .anyMatch((side) -> !side.alive().isEmpty() && isRemoved(side.map().row(key)));
    }

    static boolean isRemoved(@Nullable ChildRecord row) {
        return row != null && row.isRemoved();
    }

    /** Return whether the map recently lost the record of this child. */
    boolean isExempt(ChildKey key) {
        return this.scheduler.now().isBefore(this.exemptUntil.getOrDefault(key, Instant.MIN));
    }

    /**
     * Return whether the sides of a partition may have issued the same epoch twice and
     * may not have resolved the conflict yet.
     */
    boolean isExemptDueToPartition() {
        return !this.simulation.setup().isQuorate()
                && !this.simulation.sides().conflictsUntil().isBefore(this.scheduler.now());
    }

}
