package io.processhub.internal.execution.query;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

import io.processhub.ChildProgress;
import io.processhub.internal.core.protocol.ProgressExchange.Report;
import org.jspecify.annotations.Nullable;

/**
 * The reports that one listener has not received. It holds the latest one of each running
 * work, the end of all work that the listener knows, and the latest other end. Its size
 * therefore does not depend on the listener's speed. Not thread-safe.
 */
final class ProgressQueue {

    private final SequencedMap<String, Report> pending = new LinkedHashMap<>();

    /** The work that the listener last saw running. */
    private final Set<String> known = new HashSet<>();

    void add(Report report) {
        if (!report.isRunning() && !this.known.contains(report.workId())) {
            this.pending.values().removeIf((other) -> !other.isRunning() && !this.known.contains(other.workId()));
        }
        if (report.status() == ChildProgress.Status.LOST && this.known.contains(report.workId())) {
            // The work's next attempt may already be queued.
            this.pending.putFirst(report.workId(), report);
        }
        else {
            this.pending.put(report.workId(), report);
        }
    }

    @Nullable Report poll() {
        Map.Entry<String, Report> first = this.pending.pollFirstEntry();
        if (first == null) {
            return null;
        }
        if (first.getValue().isRunning()) {
            this.known.add(first.getKey());
        }
        else {
            this.known.remove(first.getKey());
        }
        return first.getValue();
    }

}
