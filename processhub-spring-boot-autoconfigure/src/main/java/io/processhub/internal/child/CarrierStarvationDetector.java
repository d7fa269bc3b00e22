package io.processhub.internal.child;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Children of a hub whose threads have not let go of their carriers for a while: they
 * compute without a pause, or are pinned. Each is named once in the log. Looks when it is
 * told to, by one thread; may be asked from any.
 */
final class CarrierStarvationDetector implements Runnable {

    private static final Logger log = EscapingLogger.of(CarrierStarvationDetector.class);

    private static final long PATIENCE = Duration.ofSeconds(2).toNanos();

    /** All threads are looked at so much less often than those under suspicion. */
    private static final int LOOKS = 10;

    private final Consumer<BiConsumer<ChildKey, Thread>> threads;

    private final Map<Thread, Suspect> suspects = new HashMap<>();

    /**
     * Threads that ran at the last look. Most have ended by the next one, and finding
     * their carriers is costly.
     */
    private final Map<Thread, ChildKey> seen = new HashMap<>();

    private volatile Map<ChildKey, String> found = Map.of();

    private int looks;

    /**
     * None yet.
     * @param threads names all threads on which children of the hub run
     */
    CarrierStarvationDetector(Consumer<BiConsumer<ChildKey, Thread>> threads) {
        this.threads = threads;
    }

    private record Suspect(ChildKey key, String carrier, long since, @Nullable String stack) {
    }

    /** Stacks of those that compute now, by their children. */
    Map<ChildKey, String> found() {
        return this.found;
    }

    @Override
    public void run() {
        long now = System.nanoTime();
        this.suspects.replaceAll((thread, suspect) -> look(thread, suspect, now));
        this.suspects.entrySet().removeIf((entry) -> !entry.getValue().carrier().equals(carrier(entry.getKey())));
        this.seen.forEach((thread, key) -> suspect(key, thread, now));
        this.seen.clear();
        if (this.looks++ % LOOKS == 0 && !VirtualThreadSchedulerTuner.areIdle()) {
            // who waits keeps its carrier only if it is pinned, which hardly ever happens
            boolean all = VirtualThreadSchedulerTuner.OF_JVM.areShort();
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

    private static Suspect look(Thread thread, Suspect suspect, long now) {
        if (suspect.stack() != null || now - suspect.since() < PATIENCE || !suspect.carrier().equals(carrier(thread))) {
            return suspect;
        }
        String stack = Incarnation.stack(thread);
        log.warn(
                "child {} has computed for {} s without a pause, or waits in native code, and keeps one of the few threads"
                        + " that run all virtual ones; others may have to wait. If it has to, let its type say so:"
                        + " @HubProcess(computes = true)\n" + stack,
                suspect.key(), Duration.ofNanos(now - suspect.since()).toSeconds());
        return new Suspect(suspect.key(), suspect.carrier(), suspect.since(), stack);
    }

    /**
     * Thread of the machine on which a virtual one is at this moment; null if on none.
     * Only its text says so.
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
