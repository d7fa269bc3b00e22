package io.processhub;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * The registry record of a child: what should run, which members may run it, and its
 * current status. The record of a stopped child remains for a while as a tombstone.
 *
 * @param spec the child's spec, with its arguments as {@link Json}
 * @param epoch the latest epoch that was granted for the child
 * @param version the version, which increases with every change to the record
 * @param claims the claims of the replicas, in the order in which they were granted
 * @param startId the ID of the request that started the child
 * @param removedAt when the child was stopped, in milliseconds since
 * 1970-01-01T00:00:00Z, or 0
 * @param revision the revision of the spec, which is 0 at the start and increases with
 * every update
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

    /** Create a record for a child whose spec has never been updated. */
    public ChildRecord(ChildSpec spec, long epoch, long version, List<Claim> claims, long startId, long removedAt) {
        this(spec, epoch, version, claims, startId, removedAt, 0);
    }

    /** Create a record with an unmodifiable copy of the claims. */
    public ChildRecord {
        claims = List.copyOf(claims);
    }

    /** Return the ID of the child. */
    public ChildKey key() {
        return this.spec.key();
    }

    /** Return whether the child has been stopped and should not run anywhere. */
    public boolean isRemoved() {
        return this.removedAt != 0;
    }

    /**
     * Return whether the child has been stopped and all its claims have been released.
     */
    public boolean isSettled() {
        return isRemoved() && this.claims.isEmpty();
    }

    /** Return whether the child should be running, but has no claim yet. */
    public boolean isPending() {
        return !isRemoved() && this.claims.isEmpty() && !isPaused();
    }

    /**
     * Return whether the child is paused, on request or by its spec, and has not been
     * stopped. Its claims remain until its instances have ended.
     */
    public boolean isPaused() {
        return hasRequestedPause() || !isRemoved() && this.spec.metadata().containsKey(ChildSpec.DECLARED_PAUSE);
    }

    private boolean hasRequestedPause() {
        return !isRemoved() && "true".equals(this.spec.metadata().get(PAUSED_METADATA));
    }

    /**
     * Return the revision of the latest pause or resume, or 0 if the child has never been
     * paused.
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

    /** Return the claim of the given member, or {@code null} if it holds none. */
    public @Nullable Claim claimOf(MemberId member) {
        for (Claim claim : this.claims) {
            if (claim.member().equals(member)) {
                return claim;
            }
        }
        return null;
    }

    /** Return the first claim with the active role, if any. */
    public Optional<Claim> active() {
        for (Claim claim : this.claims) {
            if (claim.role() == Role.ACTIVE) {
                return Optional.of(claim);
            }
        }
        return Optional.empty();
    }

    /**
     * Return whether this record supersedes another record of the same child. The order
     * is total, so all members choose the same record.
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
     * Merge the later spec, and the later pause or resume, of another record of the same
     * child into this one. Nothing is merged if the records stem from different starts,
     * or if either is a tombstone.
     * @return a record that is newer than both, or this record if there is nothing to
     * merge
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
