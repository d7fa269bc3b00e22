package io.processhub.internal.support.context;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Marks a thread that waits for a read or write of the hub's own, or for the connection
 * of a transaction that includes one, so that the delay is not attributed to a child's
 * method. A wait must not enclose a child's code.
 */
public final class StoreWait implements AutoCloseable {

    private static final Map<Thread, StoreWait> WAITING = new ConcurrentHashMap<>();

    /** The number of waiting threads of each child that has any. */
    private static final Map<ChildKey, Integer> COUNTS = new ConcurrentHashMap<>();

    private final Thread thread = Thread.currentThread();

    private final long since = Time.nanos();

    private final @Nullable ChildKey child;

    private StoreWait(@Nullable ChildKey child) {
        this.child = child;
    }

    /** Mark the current thread until the result is closed. */
    public static StoreWait begin() {
        ThreadContext.Identity identity = ThreadContext.current().identity();
        return begin((identity != null) ? identity.key() : null);
    }

    /** Mark a thread that waits for a child, and that the hub may not have started. */
    public static StoreWait begin(@Nullable ChildKey child) {
        StoreWait wait = new StoreWait(child);
        if (WAITING.putIfAbsent(wait.thread, wait) == null && child != null) {
            COUNTS.merge(child, 1, Integer::sum);
        }
        return wait;
    }

    public static boolean isWaiting(Thread thread) {
        return WAITING.containsKey(thread);
    }

    /** Return whether any thread waits for a child. Takes constant time. */
    public static boolean isWaitingFor(ChildKey child) {
        return COUNTS.containsKey(child);
    }

    /** Return the children for which a thread has waited for at least some time. */
    public static Set<ChildKey> childrenWaitingFor(Duration time) {
        return WAITING.values()
            .stream()
            .filter((wait) -> Time.hasPassed(wait.since + time.toNanos()))
            .flatMap((wait) -> Stream.ofNullable(wait.child))
            .collect(Collectors.toSet());
    }

    @Override
    public void close() {
        if (WAITING.remove(this.thread, this) && this.child != null) {
            COUNTS.computeIfPresent(this.child, (_, count) -> (count > 1) ? count - 1 : null);
        }
    }

}
