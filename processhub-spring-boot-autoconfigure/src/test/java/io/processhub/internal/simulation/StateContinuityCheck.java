package io.processhub.internal.simulation;

import java.util.HashMap;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.storage.store.StateCopy;
import org.jspecify.annotations.Nullable;

/**
 * Records the last acknowledged state of each child, and checks that the next active
 * instance continues from it, unless the network was partitioned or merged in between.
 */
final class StateContinuityCheck {

    private final Map<ChildKey, Last> lastAcknowledged = new HashMap<>();

    /** The times at which each child was stopped, by start ID. */
    private final Map<ChildKey, Map<Long, Long>> stops = new HashMap<>();

    private long continued;

    private long promoted;

    private record Last(long startId, long count, Side side, boolean handedOver) {
    }

    /** Record the state that a child saved for a handover. */
    void handedOver(SimChild child, Side side) {
        this.lastAcknowledged.put(child.key(), new Last(child.startId(), child.count(), side, true));
    }

    /** Record an acknowledged checkpoint. */
    void acknowledged(SimChild child, Side side) {
        this.lastAcknowledged.put(child.key(), new Last(child.startId(), child.count(), side, false));
    }

    /**
     * Discard the state of a stopped child, because a retried earlier start begins
     * without state.
     */
    void stopped(ChildRecord tombstone) {
        this.lastAcknowledged.remove(tombstone.key());
        this.stops.computeIfAbsent(tombstone.key(), (_) -> new HashMap<>())
            .merge(tombstone.startId(), tombstone.removedAt(), Math::max);
    }

    /**
     * Return whether a state belongs to a start that was stopped, or began before a stop.
     */
    boolean hasEnded(ChildKey key, StateCopy state) {
        return this.stops.getOrDefault(key, Map.of())
            .entrySet()
            .stream()
            .anyMatch((stop) -> stop.getKey() == state.startId() || stop.getValue() >= state.lineage().origin());
    }

    /** Check the initial state of a child that has started. */
    void continued(SimChild child, SimNode node) {
        Last last = checkContinuation(child, node);
        if (last != null && last.handedOver()) {
            this.continued++;
            acknowledged(child, node.side());
        }
    }

    /** Discard the state of another start of a child, which this start replaces. */
    void replacedBy(SimChild child) {
        this.lastAcknowledged.computeIfPresent(child.key(),
                (_, last) -> (last.startId() == child.startId()) ? last : null);
    }

    /** Check the state of a promoted standby. */
    void promoted(SimChild child, SimNode node) {
        Last last = checkContinuation(child, node);
        if (last != null && last.count() > 0) {
            this.promoted++;
        }
    }

    private @Nullable Last checkContinuation(SimChild child, SimNode node) {
        Last last = this.lastAcknowledged.get(child.key());
        if (last == null || last.startId() != child.startId() || last.side() != node.side()) {
            return null;
        }
        if (child.count() != last.count()) {
            throw new AssertionError(child.key() + " continues from " + child.count() + " on " + node.name()
                    + ", not from " + last.count());
        }
        return last;
    }

    /** Discard all expectations, because the sides of a partition do not share state. */
    void clear() {
        this.lastAcknowledged.clear();
    }

    /** Return how often a child continued from handed-over state. */
    long continuations() {
        return this.continued;
    }

    /**
     * Return how often a promoted replica continued from another replica's checkpoint.
     */
    long promotions() {
        return this.promoted;
    }

}
