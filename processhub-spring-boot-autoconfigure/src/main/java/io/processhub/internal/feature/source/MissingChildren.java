package io.processhub.internal.feature.source;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.core.metadata.ReservedMetadata;
import io.processhub.internal.core.status.SourceStatus;

/**
 * Counts for how many consecutive polls each child has been missing from a source, and
 * decides which removals are confirmed. Those children are paused for
 * {@code processhub.sources.keep-removed}, and then stopped.
 */
final class MissingChildren {

    /**
     * The number of consecutive polls from which a child must be missing before a
     * doubtful removal is applied.
     */
    static final int CONFIRMATIONS = 3;

    /** The metadata key of the time at which a kept child was first missing. */
    static final String SINCE = "processhub.missing-since";

    /**
     * How long a child must be missing before its removal is confirmed. Otherwise,
     * several refreshes in quick succession could stop the children of a database table
     * that is only being reloaded.
     */
    private static final Duration MIN_ABSENCE = Duration.ofSeconds(5);

    private final SourceSettings settings;

    private Map<ChildKey, Absence> absences = Map.of();

    /**
     * The times of the kept children whose specs have not been updated yet, for example
     * during a database outage.
     */
    private Map<ChildKey, Instant> unstored = Map.of();

    /** The children of the previous poll. An invalid one still has its old time. */
    private Set<ChildKey> returned = Set.of();

    /** The specs that pause children, and the children whose time has elapsed. */
    record Kept(List<ChildSpec> paused, List<ChildKey> expired) {
    }

    private record Absence(int polls, long sinceNanos) {
    }

    MissingChildren(SourceSettings settings) {
        this.settings = settings;
    }

    /**
     * Record the result of a poll, and return the children that may be paused or stopped
     * now.
     * @param total how many children the source had before the poll
     * @param late whether the result may be out of date
     */
    List<ChildKey> stoppable(List<ChildKey> missing, int total, boolean late, long nowNanos) {
        Map<ChildKey, Absence> before = this.absences;
        this.absences = new HashMap<>();
        if (this.settings.maxStoppedShare() == 0 && this.settings.keepRemoved().isZero()) {
            return List.of();
        }
        if (!late && !areTooMany(missing.size(), total)) {
            return missing;
        }
        for (ChildKey key : missing) {
            Absence last = before.getOrDefault(key, new Absence(0, nowNanos));
            this.absences.put(key, new Absence(last.polls() + 1, last.sinceNanos()));
        }
        return missing.stream().filter((key) -> {
            Absence absence = this.absences.get(key);
            return absence != null && nanosUntilConfirmed(absence, nowNanos) <= 0;
        }).toList();
    }

    /** Return whether so many children are missing that the result may be wrong. */
    boolean areTooMany(int missing, int total) {
        return SourceStatus.areTooMany(missing, total, this.settings.maxStoppedShare());
    }

    /**
     * Record the result of a poll whose missing children are kept for a while.
     * @param missing their registered specs
     * @param returned the children that the source has returned
     * @param polledAt when the poll began, because a row may have returned since
     */
    Kept keep(List<ChildSpec> missing, Set<ChildKey> returned, Instant polledAt) {
        Map<ChildKey, Instant> before = this.unstored;
        this.unstored = new HashMap<>();
        Kept kept = new Kept(new ArrayList<>(), new ArrayList<>());
        for (ChildSpec spec : missing) {
            String stored = spec.metadata().get(SINCE);
            Instant since = before.getOrDefault(spec.key(),
                    (stored == null || this.returned.contains(spec.key())) ? polledAt : Instant.parse(stored));
            if (this.settings.maxStoppedShare() > 0
                    && Duration.between(since, polledAt).compareTo(this.settings.keepRemoved()) >= 0) {
                kept.expired().add(spec.key());
            }
            else if (!since.toString().equals(stored)) {
                this.unstored.put(spec.key(), since);
                kept.paused().add(ReservedMetadata.removeFrom(spec).paused(true).metadata(SINCE, since.toString()));
            }
        }
        this.returned = returned;
        return kept;
    }

    /**
     * Return the time until the next poll. It is shorter than the poll interval if a
     * child has been missing from enough polls and only {@link #MIN_ABSENCE} has yet to
     * elapse.
     */
    long nanosUntilNextPoll(long nowNanos) {
        return this.absences.values()
            .stream()
            .mapToLong((absence) -> nanosUntilConfirmed(absence, nowNanos))
            .filter((nanos) -> nanos > 0)
            .reduce(this.settings.interval().toNanos(), Math::min);
    }

    /** Start counting again, because another member may poll in the meantime. */
    void reset() {
        this.absences = Map.of();
        this.unstored = Map.of();
    }

    private long nanosUntilConfirmed(Absence absence, long nowNanos) {
        long needed = Math.min(MIN_ABSENCE.toNanos(), this.settings.interval().toNanos());
        return (absence.polls() < CONFIRMATIONS) ? Long.MAX_VALUE : needed - (nowNanos - absence.sinceNanos());
    }

}
