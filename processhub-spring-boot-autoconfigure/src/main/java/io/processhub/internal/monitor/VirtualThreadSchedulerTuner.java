package io.processhub.internal.monitor;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.LogRateLimiter;
import io.processhub.internal.runtime.Threads;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps virtual threads running when CPU-bound or pinned threads occupy all carrier
 * threads ("carriers"). Without a free carrier, responses, timeouts and all other
 * children would stall, because they run on virtual threads.
 * <p>
 * The tuner gradually raises the scheduler's parallelism until other threads run again,
 * and lowers it when the extra carriers are no longer needed. A single platform thread
 * does this for all hubs in the JVM.
 */
public final class VirtualThreadSchedulerTuner {

    private static final Logger log = EscapingLogger.of(VirtualThreadSchedulerTuner.class);

    public static final VirtualThreadSchedulerTuner INSTANCE = new VirtualThreadSchedulerTuner();

    private static final Duration INTERVAL = Duration.ofMillis(100);

    /**
     * The number of consecutive checks that must find a spare carrier thread before one
     * is removed.
     */
    private static final int IDLE_CHECKS_BEFORE_SHRINK = 50;

    /** The maximum number of carriers to add in one step. */
    private static final int MAX_ADDED_PER_STEP = 4;

    /**
     * The maximum total number of added carrier threads. If this many do not end the
     * starvation, more would not either.
     */
    private static final int MAX_ADDED_CARRIERS = 64;

    /** The maximum number of no-op threads that {@link #nudge()} starts per check. */
    private static final int MAX_NUDGES = 1000;

    /** Whether a thread of a child has started since the last check. */
    private static volatile boolean progressed;

    private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

    /**
     * The hubs that forbid adding carrier threads. One is enough to prevent it, because
     * all hubs share the JVM's scheduler.
     */
    private final Set<Object> vetoes = ConcurrentHashMap.newKeySet();

    /**
     * The configured maximum number of carrier threads. This class enforces it, because
     * the JDK applies it only to the initial parallelism.
     */
    private final int maxPoolSize = Integer.getInteger("jdk.virtualThreadScheduler.maxPoolSize", Integer.MAX_VALUE);

    private final LogRateLimiter failures = new LogRateLimiter();

    private volatile boolean starved;

    private @Nullable Thread thread;

    private volatile int addedCarriers;

    private int idleChecks;

    private VirtualThreadSchedulerTuner() {
    }

    /**
     * Register a task to run ten times a second, and start the monitoring thread if
     * necessary.
     */
    public synchronized void add(Runnable look) {
        this.tasks.add(look);
        if (this.thread == null) {
            this.thread = Threads.platform("processhub-carriers").start(this::watch);
        }
    }

    /**
     * Return whether virtual threads are waiting in vain for a carrier thread, or added
     * carrier threads are still in use.
     */
    boolean isShortOfCarriers() {
        return this.addedCarriers > 0 || this.starved;
    }

    /** Add no carrier threads until the given hub calls {@link #withdrawVeto}. */
    public void veto(Object hub) {
        this.vetoes.add(hub);
    }

    public void withdrawVeto(Object hub) {
        this.vetoes.remove(hub);
    }

    public synchronized void remove(Runnable look) {
        this.tasks.remove(look);
    }

    /**
     * Record that a virtual thread has started. A long scheduler queue is no reason to
     * add carriers as long as the queued threads make progress.
     */
    public static void recordProgress() {
        // Reading is cheaper than writing a field that all processors share.
        if (!progressed) {
            progressed = true;
        }
    }

    /**
     * Return whether the monitoring thread can exit, because no tasks remain and the
     * original parallelism has been restored.
     */
    private synchronized boolean shouldExit() {
        boolean over = this.tasks.isEmpty() && this.addedCarriers == 0;
        if (over) {
            this.thread = null;
        }
        return over;
    }

    private void watch() {
        AtomicBoolean answered = startProbe();
        boolean ranBefore = true;
        while (!shouldExit()) {
            try {
                Thread.sleep(INTERVAL);
                boolean progressing = answered.get();
                if (progressing) {
                    answered = startProbe();
                }
                boolean ranNow = progressing || progressed;
                progressed = false;
                // Add carrier threads only after two consecutive checks without progress.
                // A single one may be due to garbage collection or a busy machine. A
                // needlessly added carrier would compete with the others for as long as
                // there is work.
                adapt(ranNow || ranBefore);
                ranBefore = ranNow;
                this.tasks.forEach(Runnable::run);
            }
            catch (InterruptedException ex) {
                log.debug("Ignoring an unexpected interrupt of the carrier monitoring thread.", ex);
            }
            catch (RuntimeException | LinkageError ex) {
                String suppressed = this.failures.next(ex.getClass(), System.nanoTime());
                if (suppressed != null) {
                    log.warn("Failed to monitor virtual threads; will retry{}.", suppressed, ex);
                }
            }
        }
    }

    /**
     * Start a virtual thread that sets the returned flag as soon as it gets a carrier.
     */
    private static AtomicBoolean startProbe() {
        AtomicBoolean answered = new AtomicBoolean();
        Threads.virtual("processhub-carrier-free").start(() -> answered.set(true));
        return answered;
    }

    private void adapt(boolean progressing) {
        this.starved = !progressing;
        if (!progressing && this.addedCarriers > 0) {
            nudge();
        }
        int room = (progressing || !this.vetoes.isEmpty()) ? 0
                : Math.min(MAX_ADDED_CARRIERS - this.addedCarriers, this.maxPoolSize - scheduler().getParallelism());
        if (room > 0) {
            change(Math.min(room, Math.min(this.addedCarriers + 1, MAX_ADDED_PER_STEP)));
            this.idleChecks = 0;
        }
        else if (this.addedCarriers > 0 && progressing) {
            this.idleChecks = hasSpareCarrier() ? this.idleChecks + 1 : 0;
            if (this.idleChecks >= IDLE_CHECKS_BEFORE_SHRINK) {
                change(-1);
                this.idleChecks = 0;
            }
        }
    }

    /**
     * Force the scheduler to create the carrier threads that its raised parallelism
     * allows. The scheduler creates one only when a task is submitted to a queue that is
     * empty or full. No queue becomes empty while all carriers are occupied, so this
     * method fills a queue with no-op threads.
     */
    private static void nudge() {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        int carriers = scheduler.getPoolSize();
        if (carriers < scheduler.getParallelism() && scheduler.getMountedVirtualThreadCount() >= carriers) {
            for (int i = 0; i < MAX_NUDGES && scheduler.getPoolSize() == carriers; i++) {
                startProbe();
            }
        }
    }

    private static VirtualThreadSchedulerMXBean scheduler() {
        return ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    }

    /** Return whether no virtual thread is currently mounted. */
    static boolean isSchedulerIdle() {
        return scheduler().getMountedVirtualThreadCount() == 0;
    }

    /** Return whether a carrier would still be free if one were removed. */
    private static boolean hasSpareCarrier() {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        return scheduler.getMountedVirtualThreadCount() <= scheduler.getParallelism() - 2;
    }

    /** Adjust the scheduler's parallelism. Called only by the monitoring thread. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    private void change(int by) {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        scheduler.setParallelism(scheduler.getParallelism() + by);
        this.addedCarriers += by;
        log.debug("Changed the virtual thread scheduler's parallelism to {} ({} above the original).",
                scheduler.getParallelism(), this.addedCarriers);
    }

}
