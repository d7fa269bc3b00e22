package io.processhub.internal.child;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sees to it that virtual threads go on, and with them answers, time limits and all other
 * children, when some of them compute or are pinned and do not let go of their carriers:
 * the scheduler gets one carrier more at a time until others run again, and fewer when
 * they are not needed any more. One watch for all hubs of a JVM, on a thread of the
 * machine.
 */
public final class VirtualThreadSchedulerTuner {

    private static final Logger log = EscapingLogger.of(VirtualThreadSchedulerTuner.class);

    public static final VirtualThreadSchedulerTuner OF_JVM = new VirtualThreadSchedulerTuner();

    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** Looks without need after which a carrier is taken back. */
    private static final int CALM = 50;

    /** Most that are lent at a time. */
    private static final int MOST_AT_ONCE = 4;

    /** More would not help, whatever the reason. */
    private static final int MOST_LENT = 64;

    /** At one look; the next one goes on. */
    private static final int MOST_NUDGES = 1000;

    /** Whether a child has got a carrier since the last look. */
    private static volatile boolean moving;

    private final List<Runnable> looks = new CopyOnWriteArrayList<>();

    /** The hubs that forbid changes to the scheduler, which all hubs share. */
    private final Set<Object> vetoes = ConcurrentHashMap.newKeySet();

    /** The JDK enforces this limit only on the initial parallelism. */
    private final int maxPoolSize = Integer.getInteger("jdk.virtualThreadScheduler.maxPoolSize", Integer.MAX_VALUE);

    private volatile boolean starved;

    private @Nullable Thread thread;

    private volatile int lent;

    private int calm;

    private VirtualThreadSchedulerTuner() {
    }

    /** Watches while there is somebody who wants to look, too, ten times a second. */
    public synchronized void add(Runnable look) {
        this.looks.add(look);
        if (this.thread == null) {
            this.thread = Threads.platform("processhub-carriers").start(this::watch);
        }
    }

    /** Whether there are threads that do not let go of their carriers. */
    boolean areShort() {
        return this.lent > 0 || this.starved;
    }

    /** Add no carriers until the veto is withdrawn. */
    void veto(Object hub) {
        this.vetoes.add(hub);
    }

    void withdrawVeto(Object hub) {
        this.vetoes.remove(hub);
    }

    public synchronized void remove(Runnable look) {
        this.looks.remove(look);
    }

    /**
     * Called by virtual threads that begin: many that wait for their turns are no reason
     * for more carriers while they get them.
     */
    static void goOn() {
        moving = true;
    }

    /** Ends when nobody looks any more, and all is as it was. */
    private synchronized boolean isOver() {
        boolean over = this.looks.isEmpty() && this.lent == 0;
        if (over) {
            this.thread = null;
        }
        return over;
    }

    private void watch() {
        AtomicBoolean answered = ask();
        boolean ranBefore = true;
        while (!isOver()) {
            try {
                Thread.sleep(INTERVAL);
                boolean goOn = answered.get();
                if (goOn) {
                    answered = ask();
                }
                boolean ranNow = goOn || moving;
                moving = false;
                // One look also sees a collection of garbage, or a busy machine. A
                // carrier that was lent for that would stay, and compete with the others,
                // while there is work.
                adapt(ranNow || ranBefore);
                ranBefore = ranNow;
                this.looks.forEach(Runnable::run);
            }
            catch (InterruptedException ex) {
                log.debug("nobody interrupts this thread", ex);
            }
            catch (RuntimeException | LinkageError ex) {
                log.debug("virtual threads could not be watched", ex);
            }
        }
    }

    /** A virtual thread answers as soon as there is a carrier for it. */
    private static AtomicBoolean ask() {
        AtomicBoolean answered = new AtomicBoolean();
        Threads.virtual("processhub-carrier-free").start(() -> answered.set(true));
        return answered;
    }

    private void adapt(boolean goOn) {
        this.starved = !goOn;
        if (!goOn && this.lent > 0) {
            nudge();
        }
        int room = (goOn || !this.vetoes.isEmpty()) ? 0
                : Math.min(MOST_LENT - this.lent, this.maxPoolSize - scheduler().getParallelism());
        if (room > 0) {
            change(Math.min(room, Math.min(this.lent + 1, MOST_AT_ONCE)));
            this.calm = 0;
        }
        else if (this.lent > 0 && goOn) {
            this.calm = isOneIdle() ? this.calm + 1 : 0;
            if (this.calm >= CALM) {
                change(-1);
                this.calm = 0;
            }
        }
    }

    /**
     * The scheduler makes a carrier that it was allowed only when a thread comes to a
     * queue that is empty or full. None of them becomes empty while all carriers are
     * taken, so one is filled with threads that do nothing.
     */
    private static void nudge() {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        int carriers = scheduler.getPoolSize();
        if (carriers < scheduler.getParallelism() && scheduler.getMountedVirtualThreadCount() >= carriers) {
            for (int i = 0; i < MOST_NUDGES && scheduler.getPoolSize() == carriers; i++) {
                ask();
            }
        }
    }

    private static VirtualThreadSchedulerMXBean scheduler() {
        return ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    }

    /** Whether no virtual thread runs at this moment. */
    static boolean areIdle() {
        return scheduler().getMountedVirtualThreadCount() == 0;
    }

    /** Whether one would be free still if there were one less. */
    private static boolean isOneIdle() {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        return scheduler.getMountedVirtualThreadCount() <= scheduler.getParallelism() - 2;
    }

    /** Only one thread watches. */
    @SuppressWarnings("NonAtomicVolatileUpdate")
    private void change(int by) {
        VirtualThreadSchedulerMXBean scheduler = scheduler();
        scheduler.setParallelism(scheduler.getParallelism() + by);
        this.lent += by;
        log.debug("virtual threads have {} carriers now, {} more than they had", scheduler.getParallelism(), this.lent);
    }

}
