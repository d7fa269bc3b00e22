package io.processhub.internal.storage.state;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.processhub.internal.support.health.RecentFailure;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a member's active entities and its part of the state maps
 * occupy, and decides what still fits. Entities can be passivated. The maps cannot
 * shrink, and grow when another member is lost, so they get only a part of the budget.
 * Thread-safe.
 */
public final class MemoryBudget {

    /** The size of an active entity without its state, its bean's data and any proxy. */
    static final int ENTITY_BYTES = 1950;

    private static final double PASSIVATE_ABOVE = 0.95;

    private static final double PASSIVATE_DOWN_TO = 0.9;

    /** The part of the budget above which the maps take no new states. */
    private static final double NEW_STATES = 0.55;

    /** The part of the budget above which no state in the maps may grow. */
    private static final double GROWTH = 0.65;

    /**
     * After this many periodic runs in a row that can passivate nothing, activations are
     * rejected instead of waiting. A single run may only have met short calls.
     */
    static final int BLOCKED_RUNS = 10;

    private final long limit;

    private final AtomicInteger blockedRuns = new AtomicInteger();

    private final AtomicLong active = new AtomicLong();

    private final AtomicInteger loaded = new AtomicInteger();

    /** What this member has added to the maps since they were last measured. */
    private final AtomicLong added = new AtomicLong();

    private final RecentFailure rejection = new RecentFailure();

    private volatile long measured;

    private volatile Runnable passivation = () -> {
    };

    private volatile Runnable measurement = () -> {
    };

    public MemoryBudget(long limit) {
        this.limit = limit;
    }

    /**
     * Set what passivates entities when there is an {@link #excess()}. It must not block.
     */
    public void onExcess(Runnable action) {
        this.passivation = action;
    }

    /** Set what is notified of each write to the maps. It must be cheap. */
    public void onMapWrite(Runnable action) {
        this.measurement = action;
    }

    /**
     * Record a change of the size of an active entity, which is 0 before and after its
     * activation.
     */
    void resize(long before, long after) {
        this.loaded.addAndGet(Long.signum(after) - Long.signum(before));
        this.active.addAndGet(after - before);
        if (after == 0 && before > 0) {
            this.blockedRuns.set(0);
        }
        else if (after > before && excess() > 0) {
            this.passivation.run();
        }
    }

    /**
     * Record a write to a map. The other members presumably write as much, and each write
     * has a backup.
     */
    void addToMaps(long bytes) {
        this.added.addAndGet(2 * bytes);
        this.measurement.run();
    }

    /**
     * Return by which part of the budget the estimate of the maps has changed since they
     * were measured.
     */
    public double uncertainty() {
        return (double) Math.abs(this.added.get()) / this.limit;
    }

    /** Replace the estimate of the maps with a measurement. */
    public void measureMaps(LongSupplier measurement) {
        long included = this.added.get();
        this.measured = measurement.getAsLong();
        this.added.addAndGet(-included);
    }

    private long inMaps() {
        return Math.max(0, this.measured + this.added.get());
    }

    /**
     * Entities keep a part of the budget even if the maps exceed theirs, so that states
     * can still be read and deleted.
     */
    private long used() {
        return this.active.get() + Math.min(inMaps(), part(GROWTH));
    }

    private long part(double fraction) {
        return (long) (this.limit * fraction);
    }

    /** Return how many bytes passivation should free. */
    public long excess() {
        long used = used();
        return (used > part(PASSIVATE_ABOVE)) ? used - part(PASSIVATE_DOWN_TO) : 0;
    }

    /** Record whether a periodic run found an excess, but only busy entities. */
    public void recordPassivationRun(boolean blocked) {
        this.blockedRuns.updateAndGet((runs) -> blocked ? Math.min(runs + 1, BLOCKED_RUNS) : 0);
    }

    /**
     * Return whether another entity fits now.
     * @param instances the number of entities, including those that are still loading
     * states of presumably average size
     */
    public boolean hasRoom(int instances) {
        int count = this.loaded.get();
        return count == 0 || used() + Math.max(0, instances - count) * (this.active.get() / count) < this.limit;
    }

    /** Return why an activation is rejected, or {@code null} if it fits or soon will. */
    public @Nullable String rejectActivation() {
        return (this.blockedRuns.get() == BLOCKED_RUNS && !hasRoom(0))
                ? reject("Entities that cannot be passivated", "add heap or members, or shorten the entities' calls")
                : null;
    }

    /**
     * Return why the maps cannot take a new or larger state, or {@code null} if they can.
     */
    @Nullable String rejectInMaps(boolean isNew) {
        return (inMaps() >= part(isNew ? NEW_STATES : GROWTH)) ? reject("States in the members' memory",
                "add heap or members, delete states, or store them in a database") : null;
    }

    private String reject(String occupant, String remedy) {
        String text = occupant + " have used up their part of processhub.max-state-memory (" + (this.limit >> 10)
                + " KB). Retry later. If this lasts, " + remedy + ".";
        this.rejection.record(text);
        return text;
    }

    /**
     * Return the use of the budget. At 1, activations wait or new states are rejected.
     */
    public double pressure() {
        return Math.max((double) used() / this.limit, inMaps() / (this.limit * NEW_STATES));
    }

    /** Describe what needs an operator's attention, or return null if nothing does. */
    public @Nullable String problem() {
        String recent = this.rejection.get();
        return (recent != null) ? "Calls were rejected. " + recent : (inMaps() > part(NEW_STATES * PASSIVATE_DOWN_TO))
                ? "States in the members' memory have almost used up their part of processhub.max-state-memory." : null;
    }

}
