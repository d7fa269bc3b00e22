package io.processhub.internal.execution.monitor;

import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;

/**
 * Keeps virtual threads running when CPU-bound or pinned threads occupy all carrier
 * threads ("carriers"). Without a free carrier, responses, timeouts and all other
 * children would stall, because they run on virtual threads.
 * <p>
 * The tuner gradually raises the scheduler's parallelism until other threads run again,
 * and lowers it when the extra carriers are no longer needed. One instance does this for
 * all hubs in the JVM.
 */
public final class VirtualThreadSchedulerTuner {

    private static final Logger log = EscapingLogger.of(VirtualThreadSchedulerTuner.class);

    private static final VirtualThreadSchedulerMXBean SCHEDULER = ManagementFactory
        .getPlatformMXBean(VirtualThreadSchedulerMXBean.class);

    public static final VirtualThreadSchedulerTuner INSTANCE = new VirtualThreadSchedulerTuner();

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

    /**
     * Whether each running hub allows adding carrier threads. One that does not is enough
     * to prevent it, because all hubs share the JVM's scheduler.
     */
    private final Map<Object, Boolean> hubs = new ConcurrentHashMap<>();

    /**
     * The configured maximum number of carrier threads. This class enforces it, because
     * the JDK applies it only to the initial parallelism.
     */
    private final int maxPoolSize = Integer.getInteger("jdk.virtualThreadScheduler.maxPoolSize", Integer.MAX_VALUE);

    private final Job job = Job.onDemand(Job.TICK, "monitor the virtual threads", this::check);

    private volatile boolean starved;

    private AtomicBoolean probe = new AtomicBoolean(true);

    private boolean ranBefore = true;

    private volatile int addedCarriers;

    private int idleChecks;

    private VirtualThreadSchedulerTuner() {
        this.job.start(Scheduler.WATCHDOG);
    }

    /** Monitor the carrier threads until the hub is removed. */
    public void add(Object hub, boolean addCarriers) {
        this.hubs.put(hub, addCarriers);
        this.job.wake();
    }

    public void remove(Object hub) {
        this.hubs.remove(hub);
    }

    /**
     * Return whether virtual threads are waiting in vain for a carrier thread, or added
     * carrier threads are still in use.
     */
    boolean isShortOfCarriers() {
        return this.addedCarriers > 0 || this.starved;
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

    /** Return whether a hub runs, or the original parallelism has to be restored. */
    private boolean check() {
        boolean ranNow = this.probe.get() || progressed;
        progressed = false;
        if (this.probe.get() && (this.addedCarriers > 0 || !isSchedulerIdle())) {
            this.probe = startProbe();
        }
        // Add carrier threads only after two consecutive checks without progress. A
        // single one may be due to garbage collection or a busy machine. A needlessly
        // added carrier would compete with the others for as long as there is work.
        adapt(ranNow || this.ranBefore);
        this.ranBefore = ranNow;
        return !this.hubs.isEmpty() || this.addedCarriers > 0;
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
        int room = (progressing || this.hubs.containsValue(false)) ? 0
                : Math.min(MAX_ADDED_CARRIERS - this.addedCarriers, this.maxPoolSize - SCHEDULER.getParallelism());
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
        int carriers = SCHEDULER.getPoolSize();
        if (carriers < SCHEDULER.getParallelism() && SCHEDULER.getMountedVirtualThreadCount() >= carriers) {
            for (int i = 0; i < MAX_NUDGES && SCHEDULER.getPoolSize() == carriers; i++) {
                startProbe();
            }
        }
    }

    /** Return whether no virtual thread is currently mounted. */
    static boolean isSchedulerIdle() {
        return SCHEDULER.getMountedVirtualThreadCount() == 0;
    }

    /** Return whether a carrier would still be free if one were removed. */
    private static boolean hasSpareCarrier() {
        return SCHEDULER.getMountedVirtualThreadCount() <= SCHEDULER.getParallelism() - 2;
    }

    /** Adjust the scheduler's parallelism. Called only by the monitoring thread. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    private void change(int by) {
        SCHEDULER.setParallelism(SCHEDULER.getParallelism() + by);
        this.addedCarriers += by;
        log.debug("Changed the virtual thread scheduler's parallelism to {} ({} above the original).",
                SCHEDULER.getParallelism(), this.addedCarriers);
    }

}
