package io.processhub.internal.monitor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.ChildHistory;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.time.Time;

/**
 * Records how the runs of this member's children have ended, for the endpoint and for
 * health. A child's failures remain after it has moved away. Thread-safe.
 */
public final class RunJournal {

    static final int MAX_CHILDREN = 5000;

    /** How long a child must be active to show that it works. */
    public static final Duration HEALTHY_RUN = Duration.ofSeconds(10);

    /** A later failure cannot halt the rollout of this member any more. */
    private static final Duration ROLLOUT = Duration.ofMinutes(10);

    private final long rolloutEnd = Time.after(ROLLOUT);

    /** Ordered by the latest exit, oldest first. */
    private final SequencedMap<ChildKey, ChildHistory> histories = new LinkedHashMap<>();

    private final Set<String> typesFailedInRollout = ConcurrentHashMap.newKeySet();

    private final Map<String, Long> healthyRunsByType = new ConcurrentHashMap<>();

    public synchronized void record(Effect.RecordExit exit) {
        long now = Time.now().toEpochMilli();
        List<ChildHistory.Failure> failures = new ArrayList<>(
                find(exit.key(), 0, ChildHistory.MAX_FAILURES).failures());
        String error = exit.error();
        if (error != null) {
            failures.addFirst(new ChildHistory.Failure(exit.startId(), now, error));
            if (!Time.hasPassed(this.rolloutEnd)) {
                this.typesFailedInRollout.add(exit.type());
            }
        }
        Duration delay = exit.restartDelay();
        this.histories.putLast(exit.key(), new ChildHistory(exit.key(), 0, (delay != null) ? now + delay.toMillis() : 0,
                failures.stream().limit(ChildHistory.MAX_FAILURES).toList()));
        if (this.histories.size() > MAX_CHILDREN) {
            this.histories.pollFirstEntry();
        }
    }

    public synchronized ChildHistory find(ChildKey key, long runningSince, int maxFailures) {
        ChildHistory known = this.histories.getOrDefault(key, new ChildHistory(key, 0, 0, List.of()));
        return new ChildHistory(key, runningSince, known.nextStart(),
                known.failures().stream().limit(maxFailures).toList());
    }

    /** Record a run. Time as a standby does not count, because a standby does no work. */
    public void ended(String type, Duration timeActive, boolean returned) {
        if (timeActive.compareTo(HEALTHY_RUN) >= 0 || returned) {
            this.healthyRunsByType.merge(type, 1L, Long::sum);
        }
    }

    /**
     * Return how many of a type's failing children a broken release may explain. Each
     * healthy run that has ended excuses one of them.
     */
    public long suspects(String type, int failing) {
        return this.typesFailedInRollout.contains(type)
                ? Math.max(0, failing - this.healthyRunsByType.getOrDefault(type, 0L)) : 0;
    }

}
