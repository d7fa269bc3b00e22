package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * What all {@link RunningWork} of a member shares: how long each method took last time,
 * and whether the member is leaving. Thread-safe.
 */
public final class MemberWork {

    private final ExecutionMonitor monitor;

    private final Duration maxDeferTime;

    /** The last duration of each method in nanoseconds, by child type. */
    private final Map<String, Map<String, Long>> durations = new ConcurrentHashMap<>();

    private volatile @Nullable Long deadline;

    public MemberWork(ExecutionMonitor monitor, Duration maxDeferTime) {
        this.monitor = monitor;
        this.maxDeferTime = maxDeferTime;
    }

    /** Create the tracker of a child, or of a range of entities. */
    public RunningWork track(String type) {
        return new RunningWork(this, this.durations.computeIfAbsent(type, (_) -> new ConcurrentHashMap<>()));
    }

    ExecutionMonitor monitor() {
        return this.monitor;
    }

    Duration maxDeferTime() {
        return this.maxDeferTime;
    }

    /** Begin no more background work, and let moves wait as long as in a rebalance. */
    public synchronized void leave() {
        if (!isLeaving()) {
            leaveWithin(this.maxDeferTime);
        }
    }

    /** Begin no more background work, and let moves wait for the given time. */
    public synchronized void leaveWithin(Duration timeout) {
        this.deadline = Time.nanos() + TimeUnit.NANOSECONDS.convert(timeout);
    }

    public boolean isLeaving() {
        return this.deadline != null;
    }

    /** Return whether this member is leaving and no longer waits for running work. */
    boolean isOverdue() {
        Long end = this.deadline;
        return end != null && Time.hasPassed(end);
    }

}
