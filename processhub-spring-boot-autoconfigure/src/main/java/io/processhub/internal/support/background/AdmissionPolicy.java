package io.processhub.internal.support.background;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.function.Predicate;

import org.jspecify.annotations.Nullable;

/**
 * Decides which background tasks of one kind may start.
 * <p>
 * Each group has its own limit, which grows while tasks wait. While processors or
 * connections are scarce, it approaches the number of tasks that the group completes in a
 * fixed time. A call then finds at most that much of the group's work ahead of it,
 * however large the backlog is.
 * <p>
 * This class performs no I/O and reads no clock; times are in nanoseconds. It is not
 * thread-safe.
 *
 * @param <T> the type of the tasks
 */
public final class AdmissionPolicy<T> {

    /** What is scarce. */
    enum Pressure {

        NONE(Duration.ZERO, Integer.MAX_VALUE),

        /**
         * A task waits for several round trips where a call waits for one. Fewer tasks
         * would also share fewer statements, and so cost more.
         */
        PROCESSORS(Duration.ofMillis(200), Integer.MAX_VALUE),

        /**
         * Processors are scarce and calls need them too. A group then weighs as much as a
         * few more callers.
         */
        CALLS(Duration.ofMillis(200), 24),

        CONNECTIONS(Duration.ofMillis(50), 24);

        /** How long the running tasks of a group may take. */
        private final long target;

        private final int maxTasks;

        Pressure(Duration target, int maxTasks) {
            this.maxTasks = maxTasks;
            this.target = target.toNanos();
        }

    }

    /** After this long without progress, a task counts as slow. */
    private static final long SLOW = Duration.ofMillis(300).toNanos();

    private final WorkKind kind;

    private Pressure pressure = Pressure.NONE;

    /** The group that was served longest ago is first. */
    private final SequencedMap<String, Group> groups = new LinkedHashMap<>();

    private int running;

    private final class Group {

        private final SequencedSet<T> waiting = new LinkedHashSet<>();

        /** When each running task stops counting. */
        private final Map<T, Long> slots = new LinkedHashMap<>();

        private int limit = AdmissionPolicy.this.kind.min();

        /** The most slots in use since the last adjustment. */
        private int peak;

        private int completed;

        /** When a task last started within the limit. */
        private long admittedAt;

        /** The last task that started beyond the limit. */
        private @Nullable T overtaker;

        private long overtookAt;

        private boolean hasNewTasks;

        private boolean throttled;

        /**
         * While slow tasks occupy all slots, the newest ones pass them one at a time. If
         * one of those is slow too, only a task that has arrived since can follow it.
         */
        boolean mayOvertake(long now) {
            return AdmissionPolicy.this.kind.newestFirst() && AdmissionPolicy.this.pressure != Pressure.CONNECTIONS
                    && !this.throttled && now - this.admittedAt > SLOW
                    && (!this.slots.containsKey(this.overtaker) || this.hasNewTasks && now - this.overtookAt > SLOW);
        }

    }

    AdmissionPolicy(WorkKind kind) {
        this.kind = kind;
    }

    private Group group(String name) {
        Group known = this.groups.get(name);
        if (known == null) {
            known = new Group();
            this.groups.putFirst(name, known);
        }
        return known;
    }

    void add(String group, T task) {
        group(group).waiting.add(task);
        group(group).hasNewTasks = true;
    }

    /**
     * Admit a task of the group that runs the fewest, or return {@code null} if none may
     * start.
     */
    @Nullable T next(long now) {
        String chosen = null;
        int fewest = Integer.MAX_VALUE;
        for (Map.Entry<String, Group> entry : this.groups.entrySet()) {
            Group group = entry.getValue();
            if (!group.waiting.isEmpty() && group.slots.size() < fewest
                    && (group.slots.size() < group.limit || group.mayOvertake(now))) {
                chosen = entry.getKey();
                fewest = group.slots.size();
            }
        }
        if (chosen == null || this.running >= this.kind.total()) {
            return null;
        }
        Group group = group(chosen);
        this.groups.putLast(chosen, group);
        T task = this.kind.newestFirst() ? group.waiting.removeLast() : group.waiting.removeFirst();
        if (group.slots.size() < group.limit) {
            group.admittedAt = now;
        }
        else {
            group.overtaker = task;
            group.overtookAt = now;
            group.hasNewTasks = false;
        }
        occupy(group, task, now + this.kind.hold().toNanos());
        return task;
    }

    private void occupy(Group group, T task, long until) {
        this.running += (group.slots.put(task, until) == null) ? 1 : 0;
        group.peak = Math.max(group.peak, group.slots.size());
    }

    /**
     * Count a step of an admitted task as a completion, and return whether the task may
     * continue. Tasks whose slot has expired share one extra slot, because one that
     * always has to wait for a busy child would otherwise never run.
     */
    boolean renew(String name, T task, long now) {
        Group group = group(name);
        boolean allowed = group.slots.containsKey(task) || this.running <= this.kind.total();
        if (allowed) {
            group.completed++;
            occupy(group, task, now + WorkKind.MAX_HOLD.toNanos());
        }
        return allowed;
    }

    /** Remove a task that has completed or is no longer needed. */
    void remove(String name, T task) {
        Group group = group(name);
        if (!group.waiting.remove(task) && group.slots.remove(task) != null) {
            group.completed++;
            this.running--;
        }
    }

    /**
     * Expire slots, and move each limit by up to a quarter.
     * @param elapsed the time since the last adjustment
     * @param pressure what was scarce in that time
     */
    void adjust(long now, long elapsed, Pressure pressure) {
        this.pressure = pressure;
        this.groups.values().removeIf((group) -> group.peak == 0 && group.waiting.isEmpty());
        this.running = 0;
        for (Group group : this.groups.values()) {
            group.slots.values().removeIf((expiry) -> now - expiry > 0);
            // An unused limit shrinks, so that it does not admit a later burst at once.
            long wanted = Math.min(Math.min(2L * group.peak, pressure.maxTasks), (pressure != Pressure.NONE)
                    ? group.completed * pressure.target / Math.max(1, elapsed) : Long.MAX_VALUE);
            int step = Math.max(1, Math.ceilDiv(group.limit, 4));
            group.limit = Math.clamp(Math.clamp(wanted, this.kind.min(), this.kind.max()), group.limit - step,
                    group.limit + step);
            group.completed = 0;
            group.peak = group.slots.size();
            this.running += group.slots.size();
        }
    }

    /**
     * Lower the limits of the groups whose tasks would only wait for a connection, even
     * below the minimum, so that neither deferred tasks nor expired slots are replaced.
     */
    void throttle(Predicate<String> exhausted) {
        this.groups.forEach((name, group) -> {
            group.throttled = this.kind.runsChildren() && exhausted.test(name);
            if (group.throttled) {
                group.limit = Math.min(group.limit, group.slots.size() * 3 / 4);
            }
        });
    }

    boolean isIdle() {
        return this.groups.isEmpty();
    }

}
