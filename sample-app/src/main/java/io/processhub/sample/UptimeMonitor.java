package io.processhub.sample;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.Role;
import io.processhub.RoleAware;
import org.jspecify.annotations.Nullable;

import org.springframework.format.annotation.DurationFormat.Style;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * A child that checks one URL at a fixed rate and records the latest results.
 * <p>
 * The results are the child's state. They are handed over when the monitor moves and
 * checkpointed periodically, so a crash loses only the last few seconds. A standby
 * replica runs no checks until it is promoted.
 * <p>
 * Losing a few results is harmless, so a monitor uses {@link Handover} and needs no
 * commit for each check. Incidents must not be lost, and use a
 * {@link io.processhub.State}.
 */
@HubProcess(UptimeMonitor.TYPE)
public class UptimeMonitor implements ChildProcess<UptimeMonitor.Args>, Handover<History>, RoleAware, MonitorApi {

    static final String TYPE = "uptime-monitor";

    private static final Duration ROLE_POLL_INTERVAL = Duration.ofSeconds(1);

    private final Probe probe;

    private final ResultRecorder recorder;

    private final long checkpointInterval;

    private final boolean mergeResults;

    private long nextCheckpoint = System.nanoTime();

    private History history = History.NONE;

    private @Nullable Future<?> next;

    private volatile @Nullable Thread calling;

    private boolean stopped;

    /**
     * What this instance last reported to its incident, or {@code null} if the next
     * result must be reported.
     */
    private volatile @Nullable Boolean reportedUp;

    /** Sequence number of the most recently scheduled check. */
    private int latest;

    private volatile @Nullable Thread thread;

    private volatile @Nullable Throwable failure;

    /**
     * The context that was passed to {@link #run}. It is always set when a
     * {@link MonitorApi} method is called, because the hub holds calls back until the
     * child runs.
     */
    private volatile @Nullable ChildContext<Args> context;

    UptimeMonitor(Probe probe, ResultRecorder recorder, SampleProperties properties) {
        this.probe = probe;
        this.recorder = recorder;
        this.checkpointInterval = properties.checkpointInterval().toNanos();
        this.mergeResults = properties.mergeResults();
    }

    /**
     * Schedule the first check and wait until the monitor stops. Each check runs on its
     * own short-lived thread, so that the stack of this thread stays small. That matters
     * because a waiting virtual thread keeps its stack on the heap, and a member may run
     * 100,000 monitors.
     */
    @Override
    public void run(ChildContext<Args> child) throws Exception {
        begin(child);
        try {
            while (this.failure == null && !Thread.interrupted()) {
                LockSupport.park(this);
            }
        }
        finally {
            end();
        }
    }

    private void begin(ChildContext<Args> child) {
        this.context = child;
        this.thread = Thread.currentThread();
        synchronized (this) {
            // Reset the fields, because the hub calls run() on the same bean again if a
            // move is aborted.
            this.stopped = false;
            this.calling = null;
        }
        scheduleCall(this.probe.initialDelay(child.args().interval()));
    }

    /**
     * Stop the check in progress and wait for it, so that it cannot overlap with a check
     * on the monitor's next member.
     */
    private void end() throws InterruptedException {
        Thread last;
        synchronized (this) {
            this.stopped = true;
            rescheduleCall(Duration.ZERO);
            last = this.calling;
        }
        if (last != null) {
            last.interrupt();
            last.join();
        }
        if (Boolean.FALSE.equals(this.reportedUp)) {
            this.recorder.endedWhileDown(Objects.requireNonNull(this.context).key().value());
        }
        if (this.failure != null) {
            throw new IllegalStateException(this.failure);
        }
    }

    private synchronized void scheduleCall(Duration delay) {
        if (!this.stopped) {
            int number = ++this.latest;
            long due = System.nanoTime() + delay.toNanos();
            this.next = this.probe.schedule(delay, (turn) -> callIfLatest(number, due, turn));
        }
    }

    /** Reschedule the next check, unless it is already due. */
    private synchronized void rescheduleCall(Duration delay) {
        if (this.next != null && this.next.cancel(false)) {
            scheduleCall(delay);
        }
    }

    /**
     * Mark a check as running, and return whether it may proceed. It may if no other
     * check is running and none has been scheduled since. The second condition is needed
     * because a check that was already due can still fire after it is cancelled.
     */
    private synchronized boolean tryBeginCall(int number) {
        boolean begins = !this.stopped && number == this.latest && this.calling == null;
        this.calling = begins ? Thread.currentThread() : this.calling;
        return begins;
    }

    private void callIfLatest(int number, long due, CallLimit.Permit turn) {
        if (!tryBeginCall(number)) {
            return;
        }
        try {
            ChildContext<Args> child = Objects.requireNonNull(this.context);
            Duration interval = child.args().interval();
            boolean active = child.role() == Role.ACTIVE;
            if (active && !exportState().paused()) {
                call(child, turn);
                checkpointIfDue(child, System.nanoTime());
            }
            this.calling = null;
            // A standby polls its role in case it misses the notification of a change.
            Duration pause = (active || interval.compareTo(ROLE_POLL_INTERVAL) < 0) ? interval : ROLE_POLL_INTERVAL;
            Duration left = pause.minusNanos(System.nanoTime() - due);
            scheduleCall(left.isPositive() ? left : Duration.ZERO);
        }
        catch (InterruptedException ex) {
            // The monitor is stopping.
        }
        catch (Throwable ex) {
            this.failure = ex;
            LockSupport.unpark(this.thread);
        }
    }

    private void call(ChildContext<Args> child, CallLimit.Permit turn) throws InterruptedException {
        CallResult result = this.probe.call(child, exportState());
        // Release the permit first, so that a database outage does not delay other
        // monitors.
        turn.end();
        if (result != null) {
            change((known) -> known.with(result));
            this.recorder.store(child, result);
            boolean repeated = Objects.equals(this.reportedUp, result.isUp());
            this.reportedUp = result.isUp();
            this.recorder.report(child.key().value(), result, repeated, history(), () -> this.reportedUp = null);
        }
    }

    /**
     * Reschedule the next check after a role change. The checks are spread out over time,
     * because many standbys may become active at once.
     */
    @Override
    public void onRole(Role role) {
        this.reportedUp = null;
        ChildContext<Args> child = this.context;
        if (child != null) {
            rescheduleCall(this.probe.initialDelay(child.args().interval()));
        }
    }

    @Override
    public void pause() {
        pause(true);
    }

    @Override
    public void resume() {
        pause(false);
    }

    @Override
    public History history() {
        return exportState();
    }

    private void pause(boolean on) {
        change((known) -> known.paused(on));
        rescheduleCall(Duration.ZERO);
        Objects.requireNonNull(this.context).checkpoint(exportState());
    }

    private synchronized void change(UnaryOperator<History> change) {
        this.history = change.apply(this.history);
    }

    /**
     * Checkpoint the results at most once per checkpoint interval. A crash may therefore
     * lose a few results.
     */
    private void checkpointIfDue(ChildContext<Args> child, long now) {
        if (now - this.nextCheckpoint >= 0) {
            child.checkpoint(exportState());
            this.nextCheckpoint = now + this.checkpointInterval;
        }
    }

    @Override
    public synchronized History exportState() {
        return this.history;
    }

    @Override
    public void importState(History history) {
        change((none) -> history);
    }

    /** Merge the results of two instances that both ran during a network partition. */
    @Override
    public History merge(History mine, History theirs) {
        return this.mergeResults ? mine.with(theirs) : mine;
    }

    /**
     * The arguments of a monitor.
     *
     * @param url an HTTP or HTTPS URL, or {@code self:/path} for the HTTP server of the
     * member that runs the monitor
     * @param interval the time between checks, from 100 ms to 1 day
     */
    public record Args(String url, Duration interval) {

        static final Duration MIN_INTERVAL = Duration.ofMillis(100);

        static final Duration MAX_INTERVAL = Duration.ofDays(1);

        public Args {
            TargetUrl.require(url);
            requireInterval(interval);
        }

        /**
         * Check that a monitor can have the interval.
         * @throws IllegalArgumentException if it is missing or out of range
         */
        public static void requireInterval(@Nullable Duration interval) {
            if (interval == null || interval.compareTo(MIN_INTERVAL) < 0 || interval.compareTo(MAX_INTERVAL) > 0) {
                throw new IllegalArgumentException("interval: "
                        + ((interval != null) ? DurationFormatterUtils.print(interval, Style.COMPOSITE) : null)
                        + " (expected: from 100ms to 1d)");
            }
        }

    }

    /** Return whether the hub reserves an ID for an entity or a schedule. */
    public static boolean isReserved(String id) {
        return id.startsWith("@entity/") || id.startsWith("@schedule/");
    }

    /** Return whether a child is a monitor, as opposed to an incident or a schedule. */
    public static boolean isMonitor(ChildRecord child) {
        return child.spec().type().equals(TYPE);
    }

}
