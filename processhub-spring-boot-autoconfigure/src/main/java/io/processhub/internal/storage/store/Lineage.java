package io.processhub.internal.storage.store;

/**
 * Identifies the history that a state continues. An instance receives it when it opens
 * the state and sends it with every write. The state map can therefore tell a
 * continuation from an instance that started empty, even if it has lost the entry. Times
 * are milliseconds of the cluster time.
 *
 * @param origin when the history began without a state; 0 if an earlier version of
 * ProcessHub began it
 * @param deletedAt when the entity was last deleted, or 0. A deletion ends every history
 * that began before it.
 * @param opener identifies the member that opened the current epoch, or 0 if unknown
 * @param cluster identifies the cluster in which the state was last opened, or 0 if
 * unknown. The sides of a partition share this value.
 * @param leased whether a quorum strategy orders the epochs
 * @param resumed whether the child had already run when the history began, as opposed to
 * being started
 * @param stoppedAt when the child was stopped before the start that began this history,
 * or 0 if no stop is known
 * @param called whether a call has activated the entity since the history began
 */
public record Lineage(long origin, long deletedAt, int opener, int cluster, boolean leased, boolean resumed,
        long stoppedAt, boolean called) {

    public static final Lineage UNKNOWN = new Lineage(0, 0, 0, 0, false);

    /** The lineage of a state from the database, which belongs to every history. */
    public static final Lineage RELOADED = new Lineage(-1, 0, 0, 0, false);

    public Lineage(long origin, long deletedAt, int opener, int cluster, boolean leased) {
        this(origin, deletedAt, opener, cluster, leased, false, 0, false);
    }

    /**
     * Return the lineage for an instance, given what its member knows about the child's
     * past.
     */
    public Lineage startedAs(boolean hasRun, long lastStop) {
        return new Lineage(this.origin, this.deletedAt, this.opener, this.cluster, this.leased, hasRun,
                Math.min(lastStop, this.origin), this.called);
    }

    public Lineage withCalled(boolean value) {
        return new Lineage(this.origin, this.deletedAt, this.opener, this.cluster, this.leased, this.resumed,
                this.stoppedAt, value);
    }

    /** Return whether the entity has been deleted, and not called since. */
    public boolean isDeleted() {
        return this.deletedAt > 0 && !this.called;
    }

    /** Return the lineage of the empty history that a deletion begins. */
    public Lineage deleted(long now) {
        long time = Math.max(now, this.origin + 1);
        return new Lineage(time, time, this.opener, this.cluster, this.leased);
    }

    public boolean predates(long deletion) {
        return deletion > 0 && this.origin < deletion;
    }

    /**
     * Return whether the child was stopped after the other history began, and before this
     * one.
     */
    public boolean followsStopOf(Lineage other) {
        return this.cluster == other.cluster && other.origin > 0 && other.origin < this.stoppedAt;
    }

    /**
     * Like {@link #followsStopOf}, but not if the other history seemed to begin before
     * its own stop. The clocks then differed, and both may follow the same stop.
     */
    boolean certainlyFollowsStopOf(Lineage other) {
        return followsStopOf(other) && other.stoppedAt < other.origin;
    }

    /** Return whether this history follows a deletion or a stop of the other one. */
    public boolean ends(Lineage other) {
        return other.predates(this.deletedAt) || followsStopOf(other);
    }

    boolean sharesHistoryWith(Lineage other) {
        return this.origin == other.origin || this.origin == RELOADED.origin || other.origin == RELOADED.origin;
    }

    /**
     * Return whether a stop must be assumed between two histories that have different
     * start IDs. Without a quorum, or in clusters that formed separately, each side may
     * have started the child instead.
     */
    boolean isSeparatedByStop(Lineage other) {
        Lineage younger = (this.origin > other.origin) ? this : other;
        return this.cluster == 0 || other.cluster == 0 || this.cluster == other.cluster && this.origin != other.origin
                && !younger.resumed && (younger.leased || Math.min(this.origin, other.origin) <= 0);
    }

    Lineage openedBy(Lineage next) {
        return new Lineage(this.origin, this.deletedAt, next.opener, next.cluster, next.leased, this.resumed,
                this.stoppedAt, this.called || next.called);
    }

}
