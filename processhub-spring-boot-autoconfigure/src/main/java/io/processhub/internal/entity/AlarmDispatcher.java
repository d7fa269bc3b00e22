package io.processhub.internal.entity;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;

import org.jspecify.annotations.Nullable;

/**
 * Limits how many alarms run at once on a member, so that they leave connections and
 * processors to calls. An alarm waits here rather than in its child's mailbox, where it
 * would delay calls. Child types take turns. Thread-safe; never blocks.
 */
final class AlarmDispatcher {

    /** How long a slot is reserved for an alarm that waits behind calls in a mailbox. */
    private static final long MAX_RESERVED = Duration.ofMillis(100).toNanos();

    /**
     * How long a running alarm occupies its slot. Alarms that hang must not stop all
     * others.
     */
    private static final long MAX_RUNNING = Duration.ofSeconds(10).toNanos();

    private final int limit;

    private final SequencedMap<String, Queue<AlarmTimer>> waiting = new LinkedHashMap<>();

    /** When each occupied slot expires. */
    private final Map<AlarmTimer, Long> slots = new HashMap<>();

    AlarmDispatcher(int limit) {
        this.limit = limit;
    }

    synchronized void add(AlarmTimer alarm) {
        this.waiting.computeIfAbsent(alarm.type(), (_) -> new ArrayDeque<>()).add(alarm);
    }

    synchronized void expireSlots() {
        long now = System.nanoTime();
        this.slots.values().removeIf((expiry) -> now - expiry > 0);
    }

    /** Pass waiting alarms to their children while slots are free. */
    void dispatch() {
        for (AlarmTimer alarm = next(); alarm != null; alarm = next()) {
            alarm.submit();
        }
    }

    private synchronized @Nullable AlarmTimer next() {
        if (this.slots.size() >= this.limit || this.waiting.isEmpty()) {
            return null;
        }
        Map.Entry<String, Queue<AlarmTimer>> type = this.waiting.pollFirstEntry();
        AlarmTimer alarm = type.getValue().remove();
        if (!type.getValue().isEmpty()) {
            this.waiting.put(type.getKey(), type.getValue());
        }
        this.slots.put(alarm, System.nanoTime() + MAX_RESERVED);
        return alarm;
    }

    /**
     * Return whether a submitted alarm may run now. Alarms whose reservation has expired
     * share one extra slot, because a busy child would otherwise never get its turn.
     */
    synchronized boolean begin(AlarmTimer alarm) {
        boolean allowed = this.slots.containsKey(alarm) || this.slots.size() <= this.limit;
        if (allowed) {
            this.slots.put(alarm, System.nanoTime() + MAX_RUNNING);
        }
        return allowed;
    }

    synchronized void release(AlarmTimer alarm) {
        this.slots.remove(alarm);
    }

}
