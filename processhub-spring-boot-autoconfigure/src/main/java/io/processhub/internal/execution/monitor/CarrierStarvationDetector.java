package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.RunningClock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Detects children whose virtual threads occupy a carrier thread for a long time, because
 * they compute without blocking or are pinned. Each occurrence is logged once.
 * <p>
 * {@link #run()} must be called periodically by a single thread. {@link #found()} may be
 * called from any thread.
 */
public final class CarrierStarvationDetector implements Runnable {

    private static final Logger log = EscapingLogger.of(CarrierStarvationDetector.class);

    private static final long REPORT_THRESHOLD = Duration.ofSeconds(2).toNanos();

    /**
     * The number of {@link #run()} invocations between two scans of all threads. A thread
     * that was already found on a carrier thread is checked on every invocation.
     */
    private static final int RUNS_PER_SCAN = 10;

    private final Consumer<BiConsumer<ChildKey, Thread>> threads;

    private final Map<Thread, Suspect> suspects = new HashMap<>();

    /**
     * The threads that the last scan selected. Their carrier threads are looked up only
     * in the next {@link #run()}, because the lookup is expensive and most threads have
     * ended by then.
     */
    private final Map<Thread, ChildKey> seen = new HashMap<>();

    private volatile Map<ChildKey, String> found = Map.of();

    private final RunningClock clock = new RunningClock(Duration.ofSeconds(1));

    private int runs;

    /**
     * Create a detector.
     * @param threads enumerates all threads that run the hub's children
     */
    public CarrierStarvationDetector(Consumer<BiConsumer<ChildKey, Thread>> threads) {
        this.threads = threads;
    }

    private record Suspect(ChildKey key, String carrier, long since, @Nullable String stack) {
    }

    /**
     * Return the stack traces of the children that have occupied a carrier thread for too
     * long.
     */
    public Map<ChildKey, String> found() {
        return this.found;
    }

    @Override
    public void run() {
        long now = this.clock.nanos();
        this.suspects.replaceAll((thread, suspect) -> check(thread, suspect, now));
        this.suspects.entrySet().removeIf((entry) -> !entry.getValue().carrier().equals(carrier(entry.getKey())));
        this.seen.forEach((thread, key) -> suspect(key, thread, now));
        this.seen.clear();
        if (this.runs++ % RUNS_PER_SCAN == 0 && !VirtualThreadSchedulerTuner.isSchedulerIdle()) {
            // Skip waiting threads unless carrier threads are scarce. A waiting thread
            // occupies one only if it is pinned, which is rare.
            boolean all = VirtualThreadSchedulerTuner.INSTANCE.isShortOfCarriers();
            this.threads.accept((key, thread) -> {
                if ((all || thread.getState() == Thread.State.RUNNABLE) && !this.suspects.containsKey(thread)) {
                    this.seen.put(thread, key);
                }
            });
        }
        Map<ChildKey, String> stacks = new TreeMap<>();
        this.suspects.values().forEach((suspect) -> {
            if (suspect.stack() != null) {
                stacks.put(suspect.key(), suspect.stack());
            }
        });
        this.found = stacks;
    }

    private void suspect(ChildKey key, Thread thread, long now) {
        String carrier = carrier(thread);
        if (carrier != null) {
            this.suspects.put(thread, new Suspect(key, carrier, now, null));
        }
    }

    private static Suspect check(Thread thread, Suspect suspect, long now) {
        if (suspect.stack() != null || now - suspect.since() < REPORT_THRESHOLD
                || !suspect.carrier().equals(carrier(thread))) {
            return suspect;
        }
        String stack = Threads.stack(thread);
        log.warn("Child {} has occupied a carrier thread for {} s because it is computing or blocked in native code,"
                + " or because this member is short of CPU time. That may starve other virtual threads. If the child"
                + " is meant to compute that long, run it on a platform thread with @HubProcess(computes = true).\n"
                + stack, suspect.key(), Duration.ofNanos(now - suspect.since()).toSeconds());
        return new Suspect(suspect.key(), suspect.carrier(), suspect.since(), stack);
    }

    /**
     * Return the name of the carrier on which a virtual thread is mounted, or {@code
     * null} if it is not mounted. The JDK exposes this only through
     * {@link Thread#toString()}.
     */
    private static @Nullable String carrier(Thread thread) {
        if (!thread.isVirtual() || !thread.isAlive()) {
            return null;
        }
        String text = thread.toString();
        int at = text.lastIndexOf('@');
        return (at > text.lastIndexOf(']')) ? text.substring(at) : null;
    }

}
