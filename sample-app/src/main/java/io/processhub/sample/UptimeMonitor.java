package io.processhub.sample;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.Role;
import io.processhub.RoleAware;
import org.jspecify.annotations.Nullable;
import org.springframework.format.annotation.DurationFormat.Style;
import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * Calls one URL at a fixed rate and keeps the newest results. They are its state: they go
 * along when it moves, and what was known a few seconds before a crash is known after it.
 * Where monitors have a replica that stands by, that one calls nothing until it becomes
 * active.
 */
@HubProcess(UptimeMonitor.TYPE)
public class UptimeMonitor implements ChildProcess<UptimeMonitor.Args>, Handover<History>, RoleAware, Pausable {

    static final String TYPE = "uptime-monitor";

    private static final Duration LOOK = Duration.ofSeconds(1);

    private final Probe probe;

    private final RunningMonitors running;

    private final long checkpointInterval;

    private long nextCheckpoint = System.nanoTime();

    private History history = History.NONE;

    private @Nullable Future<?> next;

    private volatile @Nullable Thread calling;

    private boolean stopped;

    /** Number of the call that comes next, or was begun last. */
    private int latest;

    private volatile @Nullable Thread thread;

    private volatile @Nullable Throwable failure;

    /** Known to those who call it: they wait until it runs. */
    private volatile @Nullable ChildContext<Args> context;

    UptimeMonitor(Probe probe, RunningMonitors running, SampleProperties properties) {
        this.probe = probe;
        this.running = running;
        this.checkpointInterval = properties.checkpointInterval().toNanos();
    }

    /**
     * Only waits, as what its thread has on its stack is kept for as long as it runs, and
     * there may be 100,000 of them. Each call has a thread of its own, which ends with
     * it.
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
            end(child);
        }
    }

    private void begin(ChildContext<Args> child) {
        this.context = child;
        this.thread = Thread.currentThread();
        synchronized (this) {
            // it may have stopped for a move that came to nothing
            this.stopped = false;
            this.calling = null;
        }
        this.running.add(child.key(), this);
        callIn(this.probe.delayOfFirst(child.args().interval()));
    }

    /** Waits for the end of its call: another member may make the next one. */
    private void end(ChildContext<Args> child) throws InterruptedException {
        this.running.remove(child.key(), this);
        Thread last;
        synchronized (this) {
            this.stopped = true;
            callInsteadIn(Duration.ZERO);
            last = this.calling;
        }
        if (last != null) {
            last.interrupt();
            last.join();
        }
        if (this.failure != null) {
            throw new IllegalStateException(this.failure);
        }
    }

    private synchronized void callIn(Duration delay) {
        if (!this.stopped) {
            int number = ++this.latest;
            long due = System.nanoTime() + delay.toNanos();
            this.next = this.probe.later(delay, (turn) -> callIfLatest(number, due, turn));
        }
    }

    /** Instead of when it was to call next, unless it is about to do so anyway. */
    private synchronized void callInsteadIn(Duration delay) {
        if (this.next != null && this.next.cancel(false)) {
            callIn(delay);
        }
    }

    /** Only the latest, and alone: another one may have begun when it was cancelled. */
    private synchronized boolean begins(int number) {
        boolean begins = !this.stopped && number == this.latest && this.calling == null;
        this.calling = begins ? Thread.currentThread() : this.calling;
        return begins;
    }

    private void callIfLatest(int number, long due, CallLimit.Turn turn) {
        if (!begins(number)) {
            return;
        }
        try {
            ChildContext<Args> child = Objects.requireNonNull(this.context);
            Duration interval = child.args().interval();
            boolean active = child.role() == Role.ACTIVE;
            if (active && !exportState().paused()) {
                call(child, turn);
                keep(child, System.nanoTime());
            }
            this.calling = null;
            // its role may change unheard
            Duration pause = (active || interval.compareTo(LOOK) < 0) ? interval : LOOK;
            Duration left = pause.minusNanos(System.nanoTime() - due);
            callIn(left.isPositive() ? left : Duration.ZERO);
        }
        catch (InterruptedException ex) {
            // it has to stop
        }
        catch (Throwable ex) {
            this.failure = ex;
            LockSupport.unpark(this.thread);
        }
    }

    private void call(ChildContext<Args> child, CallLimit.Turn turn) throws InterruptedException {
        CallResult result = this.probe.call(child);
        // a database that is away must not hold up the calls of others
        turn.end();
        if (result != null) {
            change((known) -> known.with(result));
            this.running.store(child, result);
        }
    }

    /** Many may become active at the same moment. */
    @Override
    public void onRole(Role role) {
        ChildContext<Args> child = this.context;
        if (child != null) {
            callInsteadIn(this.probe.delayOfFirst(child.args().interval()));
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

    private void pause(boolean on) {
        change((known) -> known.paused(on));
        callInsteadIn(Duration.ZERO);
        Objects.requireNonNull(this.context).checkpoint(exportState());
    }

    private synchronized void change(UnaryOperator<History> change) {
        this.history = change.apply(this.history);
    }

    /** Not after each call: a crash may cost a few results. */
    private void keep(ChildContext<Args> child, long now) {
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

    /** Both have called while the network was split. */
    @Override
    public History merge(History mine, History theirs) {
        return mine.with(theirs);
    }

    /**
     * What to monitor.
     *
     * @param url http or https; {@code self:/path} is the HTTP server of the member that
     * runs the monitor
     * @param interval time from one call to the next, from 100 ms to 1 day
     */
    public record Args(String url, Duration interval) {

        static final Duration SHORTEST = Duration.ofMillis(100);

        static final Duration LONGEST = Duration.ofDays(1);

        public Args {
            TargetUrl.require(url);
            if (interval == null || interval.compareTo(SHORTEST) < 0 || interval.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException("interval: "
                        + ((interval != null) ? DurationFormatterUtils.print(interval, Style.COMPOSITE) : null)
                        + " (expected: from 100ms to 1d)");
            }
        }

    }

}
