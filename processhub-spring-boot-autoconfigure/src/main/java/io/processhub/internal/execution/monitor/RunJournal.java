package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.status.ChildHistory;
import io.processhub.internal.support.time.Time;

/**
 * Records how the runs of this member's children have ended, for the endpoint. A child's
 * failures remain after it has moved away. Thread-safe.
 */
public final class RunJournal {

    static final int MAX_CHILDREN = 5000;

    /** Ordered by the latest exit, oldest first. */
    private final SequencedMap<ChildKey, ChildHistory> histories = new LinkedHashMap<>();

    public synchronized void record(Effect.RecordExit exit) {
        long now = Time.now().toEpochMilli();
        List<ChildHistory.Failure> failures = new ArrayList<>(
                find(exit.key(), 0, 0, ChildHistory.MAX_FAILURES).failures());
        String error = exit.error();
        if (error != null) {
            failures.addFirst(new ChildHistory.Failure(exit.startId(), now, error));

        }
        Duration delay = exit.restartDelay();
        this.histories.putLast(exit.key(), new ChildHistory(exit.key(), 0, (delay != null) ? now + delay.toMillis() : 0,
                failures.stream().limit(ChildHistory.MAX_FAILURES).toList(), 0));
        if (this.histories.size() > MAX_CHILDREN) {
            this.histories.pollFirstEntry();
        }
    }

    public synchronized ChildHistory find(ChildKey key, long runningSince, long lastHeartbeat, int maxFailures) {
        ChildHistory known = this.histories.getOrDefault(key, new ChildHistory(key, 0, 0, List.of(), 0));
        return new ChildHistory(key, runningSince, known.nextStart(),
                known.failures().stream().limit(maxFailures).toList(), lastHeartbeat);
    }

}
