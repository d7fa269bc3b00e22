package io.processhub.internal.support.background;

import java.time.Duration;

/**
 * A kind of background work and its limits. Its tasks are divided into groups, usually by
 * child type.
 *
 * @param name names the threads
 * @param min how many tasks a group may run at first, and whenever it has connections
 * @param max how many tasks a group may run at most
 * @param total how many tasks all groups may run together
 * @param hold how long a task counts against the limits unless it reports progress
 * @param newestFirst whether a task overtakes the waiting tasks of its group
 * @param runsChildren whether the tasks run the methods of the child type that names
 * their group
 */
public record WorkKind(String name, int min, int max, int total, Duration hold, boolean newestFirst,
        boolean runsChildren) {

    /** Tasks that hang must not stop all others. */
    public static final Duration MAX_HOLD = Duration.ofSeconds(10);

    /** Activates one entity that no caller is waiting for. */
    public static final WorkKind ACTIVATION = of("activation", 4, 64);

    public WorkKind {
        if (min < 1 || min > max || max > total) {
            throw new IllegalArgumentException(
                    "limits: " + min + ", " + max + ", " + total + " (expected: 1 <= min <= max <= total)");
        }
    }

    /**
     * Return a kind whose tasks start in order, and of which four groups can reach their
     * maximum.
     */
    public static WorkKind of(String name, int min, int max) {
        return new WorkKind(name, min, max, 4 * max, MAX_HOLD, false, false);
    }

    public WorkKind withNewestFirst() {
        return new WorkKind(this.name, this.min, this.max, this.total, this.hold, true, this.runsChildren);
    }

    public WorkKind runningChildren() {
        return new WorkKind(this.name, this.min, this.max, this.total, this.hold, this.newestFirst, true);
    }

}
