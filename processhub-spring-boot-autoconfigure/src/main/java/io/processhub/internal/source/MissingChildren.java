package io.processhub.internal.source;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;

/**
 * Counts for how many consecutive polls each child has been missing from a source, and
 * decides which of them may be stopped.
 */
final class MissingChildren {

    /**
     * The number of consecutive polls from which a child must be missing before a
     * doubtful removal is applied.
     */
    static final int CONFIRMATIONS = 3;

    /**
     * A source with at most this many children may remove any share of them at once. With
     * so few children, a large share does not suggest a wrong result.
     */
    private static final int SMALL_SET = 10;

    /**
     * How long a child must be missing before its removal is confirmed. Otherwise,
     * several refreshes in quick succession could stop the children of a database table
     * that is only being reloaded.
     */
    private static final Duration MIN_ABSENCE = Duration.ofSeconds(5);

    private final SourceSettings settings;

    private Map<ChildKey, Absence> absences = Map.of();

    private record Absence(int polls, long sinceNanos) {
    }

    MissingChildren(SourceSettings settings) {
        this.settings = settings;
    }

    /**
     * Record the result of a poll, and return the children that may be stopped now.
     * @param total how many children the source had before the poll
     * @param late whether the result may be out of date
     */
    List<ChildKey> stoppable(List<ChildKey> missing, int total, boolean late, long nowNanos) {
        Map<ChildKey, Absence> before = this.absences;
        this.absences = new HashMap<>();
        double share = this.settings.maxStoppedShare();
        if (share == 0) {
            return List.of();
        }
        if (!late && (total <= SMALL_SET || missing.size() <= share * total)) {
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
    }

    private long nanosUntilConfirmed(Absence absence, long nowNanos) {
        long needed = Math.min(MIN_ABSENCE.toNanos(), this.settings.interval().toNanos());
        return (absence.polls() < CONFIRMATIONS) ? Long.MAX_VALUE : needed - (nowNanos - absence.sinceNanos());
    }

}
