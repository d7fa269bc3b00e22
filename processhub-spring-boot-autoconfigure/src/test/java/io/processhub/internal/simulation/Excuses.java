package io.processhub.internal.simulation;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import org.jspecify.annotations.Nullable;

/** What nobody can be blamed for, as the map has lost it or the cluster was apart. */
final class Excuses {

    private final Simulation simulation;

    private final Scheduler scheduler;

    /** Children of which the map has lost a row: for half a minute two may run. */
    private final Map<ChildKey, Instant> excused = new HashMap<>();

    Excuses(Simulation simulation, Scheduler scheduler) {
        this.simulation = simulation;
        this.scheduler = scheduler;
    }

    void lostRow(ChildRecord row) {
        this.excused.put(row.key(), this.scheduler.now().plusSeconds(30));
        this.simulation.client().forgetChange(row.key());
    }

    /**
     * What is in no row of the map and in no view is lost with the last who knew it.
     * @param known stopped children of which somebody knew before
     */
    void excuseUnknown(List<ChildKey> known) {
        for (ChildKey key : List.copyOf(this.simulation.client().promised())) {
            boolean viewed = this.simulation.alive().stream().anyMatch((node) -> node.view().find(key).isPresent());
            if (this.simulation.sides()
                .all()
                .stream()
                .allMatch((side) -> side.alive().isEmpty() || !side.map().knows(key)) && !viewed) {
                this.simulation.note("nobody alive knows " + key);
                this.simulation.client().excuse(key);
            }
        }
        known.stream().filter((key) -> !isKnownStopped(key)).forEach(this.simulation.client()::excuseStopped);
    }

    List<ChildKey> knownStopped() {
        return this.simulation.client().stopped().stream().filter(this::isKnownStopped).toList();
    }

    private boolean isKnownStopped(ChildKey key) {
        return this.simulation.alive().stream().anyMatch((node) -> isRemoved(node.view().row(key)))
                || this.simulation.sides()
                    .all()
                    .stream()
                    .anyMatch((side) -> !side.alive().isEmpty() && isRemoved(side.map().row(key)));
    }

    static boolean isRemoved(@Nullable ChildRecord row) {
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
        return !this.simulation.setup().isQuorate()
                && !this.simulation.sides().apartUntil().isBefore(this.scheduler.now());
    }

}
