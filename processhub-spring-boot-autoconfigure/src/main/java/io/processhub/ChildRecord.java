package io.processhub;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * The registry record of a child: what should run, which members may run it, and its
 * current status. The record of a stopped child remains for a while as a tombstone, so
 * that delayed updates cannot revive the child.
 *
 * @param spec the child's spec, with its arguments as {@link Json}
 * @param epoch the latest epoch that was granted for the child
 * @param version the version, which increases with every change to the record; an older
 * record never replaces a newer one
 * @param claims the claims of the members that may run the child, in the order in which
 * they were granted
 * @param startId the ID of the request that started the child
 * @param removedAt the time at which the child was stopped, in milliseconds since
 * 1970-01-01T00:00:00Z, or 0 if it should be running
 * @param revision the revision of the spec, which increases with every update; 0 if the
 * spec has not changed since the child was started
 */
public record ChildRecord(ChildSpec spec, long epoch, long version, List<Claim> claims, long startId, long removedAt,
        long revision) {

    /**
     * The metadata entry that has the value {@code true} from a request to pause a child
     * until its resume.
     */
    public static final String PAUSED_METADATA = "processhub.paused";

    /** The metadata entry that holds the {@link #pauseRevision()}. */
    public static final String PAUSE_REVISION_METADATA = "processhub.pause-revision";

    /**
     * Create a record for a child whose spec has never been updated.
     * @param spec the child's spec
     * @param epoch the latest epoch that was granted for the child
     * @param version the version of the record
     * @param claims the claims, in the order in which they were granted
     * @param startId the ID of the request that started the child
     * @param removedAt the time at which the child was stopped, or 0
     */
    public ChildRecord(ChildSpec spec, long epoch, long version, List<Claim> claims, long startId, long removedAt) {
        this(spec, epoch, version, claims, startId, removedAt, 0);
    }

    /** Create a record with an unmodifiable copy of the claims. */
    public ChildRecord {
        claims = List.copyOf(claims);
    }

    /**
     * Return the ID of the child.
     * @return the child ID
     */
    public ChildKey key() {
        return this.spec.key();
    }

    /**
     * Return whether the child has been stopped and should not run anywhere.
     * @return {@code true} if this record is a tombstone
     */
    public boolean isRemoved() {
        return this.removedAt != 0;
    }

    /**
     * Return whether the child has been stopped and all its claims have been released.
     * @return {@code true} if the stop is complete
     */
    public boolean isSettled() {
        return isRemoved() && this.claims.isEmpty();
    }

    /**
     * Return whether the child should be running but is waiting for a member that can run
     * it.
     * @return {@code true} if the child is neither stopped nor paused and has no claims
     */
    public boolean isPending() {
        return !isRemoved() && this.claims.isEmpty() && !isPaused();
    }

    /**
     * Return whether the child is {@linkplain ProcessHubOperations#pauseAll paused} on
     * request or {@linkplain ChildSpec#paused by its spec}. Its claims remain only until
     * its instances have ended.
     * @return {@code true} if the child is paused and has not been stopped
     */
    public boolean isPaused() {
        return hasRequestedPause() || !isRemoved() && this.spec.metadata().containsKey(ChildSpec.DECLARED_PAUSE);
    }

    private boolean hasRequestedPause() {
        return !isRemoved() && "true".equals(this.spec.metadata().get(PAUSED_METADATA));
    }

    /**
     * Return the revision of the latest pause or resume. It is independent of the spec's
     * {@link #revision()}, so that a pause and an update never overwrite each other.
     * @return the revision, or 0 if the child has never been paused
     */
    public long pauseRevision() {
        String text = this.spec.metadata().get(PAUSE_REVISION_METADATA);
        try {
            return (text == null) ? 0 : Long.parseLong(text);
        }
        catch (NumberFormatException ex) {
            return 0;
        }
    }

    /**
     * Return the given spec with the metadata entries in which this record stores whether
     * its child is paused.
     * @param spec a spec of the same child
     * @return the spec with this record's entries instead of its own
     */
    public ChildSpec withOwnPause(ChildSpec spec) {
        Map<String, String> metadata = new TreeMap<>(spec.metadata());
        for (String name : List.of(PAUSED_METADATA, PAUSE_REVISION_METADATA)) {
            metadata.compute(name, (_, _) -> this.spec.metadata().get(name));
        }
        return metadata.equals(spec.metadata()) ? spec : new ChildSpec(spec.key(), spec.type(), spec.args(),
                spec.tags(), metadata, spec.restart(), spec.shutdown(), spec.placement());
    }

    /** Order pauses and resumes by revision. A pause wins a tie. */
    private int comparePause(ChildRecord other) {
        int order = Long.compare(pauseRevision(), other.pauseRevision());
        return (order != 0) ? order : Boolean.compare(hasRequestedPause(), other.hasRequestedPause());
    }

    /**
     * Return the claim that the given member holds for this child.
     * @param member the member ID
     * @return the claim, or {@code null} if the member holds none
     */
    public @Nullable Claim claimOf(MemberId member) {
        for (Claim claim : this.claims) {
            if (claim.member().equals(member)) {
                return claim;
            }
        }
        return null;
    }

    /**
     * Return the claim of the active replica, or the first such claim if several replicas
     * are active.
     * @return the claim, or empty if no replica is active
     */
    public Optional<Claim> active() {
        for (Claim claim : this.claims) {
            if (claim.role() == Role.ACTIVE) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    /**
     * Return whether this record supersedes another record of the same child. Records are
     * compared by epoch, version, removal time, start ID, revision, pause revision and
     * claims, in that order. The order is total, so all members choose the same record.
     * @param other another record of the same child
     * @return {@code true} if this record is newer
     */
    public boolean isNewerThan(ChildRecord other) {
        if (this.epoch != other.epoch) {
            return this.epoch > other.epoch;
        }
        if (this.version != other.version) {
            return this.version > other.version;
        }
        if (this.removedAt != other.removedAt) {
            return this.removedAt > other.removedAt;
        }
        if (this.startId != other.startId) {
            return this.startId > other.startId;
        }
        if (this.revision != other.revision) {
            return this.revision > other.revision;
        }
        int pause = comparePause(other);
        if (pause != 0) {
            return pause > 0;
        }
        return !this.claims.equals(other.claims) && this.claims.toString().compareTo(other.claims.toString()) > 0;
    }

    /**
     * Return this record with the spec of the given record, if that spec was updated more
     * recently. This can be the case if the update was made on the other side of a
     * network partition, or if this record was restored from an older copy. Both records
     * must stem from the same start, and neither may be a tombstone. The later pause or
     * resume is adopted in the same way.
     * @param other another record of the same child
     * @return a merged record that is newer than both, or this record if there is nothing
     * to merge
     */
    public ChildRecord withLaterSpecOf(ChildRecord other) {
        if (other.startId != this.startId || isRemoved() || other.isRemoved()) {
            return this;
        }
        boolean laterSpec = other.revision > this.revision;
        boolean laterPause = comparePause(other) < 0;
        if (!laterSpec && !laterPause) {
            return this;
        }
        ChildRecord updated = laterSpec ? other : this;
        // A negative version marks a record that was loaded from the durable store and
        // has not been claimed since.
        long latest = Math.max(this.version, other.version);
        return new ChildRecord((laterPause ? other : this).withOwnPause(updated.spec), this.epoch,
                (latest < 0) ? latest : latest + 1, this.claims, this.startId, 0, updated.revision);
    }

}
