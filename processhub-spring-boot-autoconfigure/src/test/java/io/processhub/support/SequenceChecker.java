package io.processhub.support;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;

import io.processhub.ChildKey;

/**
 * Receives every number that a {@link Pulse} counts and records violations: a missing or
 * duplicate number, a stale epoch, or two instances running at once.
 */
public final class SequenceChecker {

    private final Map<ChildKey, Beat> last = new ConcurrentHashMap<>();

    private final Map<ChildKey, Integer> running = new ConcurrentHashMap<>();

    private final Map<ChildKey, Long> stopped = new ConcurrentHashMap<>();

    private final Queue<Long> pauses = new ConcurrentLinkedQueue<>();

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    private record Beat(long epoch, long count) {
    }

    void begins(ChildKey key) {
        Long end = this.stopped.remove(key);
        if (this.running.merge(key, 1, Integer::sum) > 1) {
            this.violations.add(key + " runs twice");
        }
        else if (end != null) {
            this.pauses.add(System.nanoTime() - end);
        }
    }

    void ends(ChildKey key) {
        this.running.merge(key, -1, Integer::sum);
        this.stopped.put(key, System.nanoTime());
    }

    void record(ChildKey key, long epoch, long count) {
        Beat beat = new Beat(epoch, count);
        Beat before = this.last.put(key, beat);
        if (before != null && (before.count() + 1 != count || before.epoch() > epoch)) {
            this.violations.add(key + ": " + before + ", then " + beat);
        }
    }

    /** Return the number of children that have reached the given count. */
    public long childrenThatReached(long least) {
        return this.last.values().stream().filter((beat) -> beat.count() >= least).count();
    }

    /** Return the latest count of each child. */
    public Map<ChildKey, Long> counts() {
        return this.last.entrySet()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey, (last) -> last.getValue().count()));
    }

    public List<String> violations() {
        return List.copyOf(this.violations);
    }

    /** Return the periods in which a child ran on no member, in nanoseconds, sorted. */
    public List<Long> pauses() {
        return this.pauses.stream().sorted().toList();
    }

}
