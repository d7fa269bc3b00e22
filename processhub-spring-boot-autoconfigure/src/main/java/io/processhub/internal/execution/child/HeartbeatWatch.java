package io.processhub.internal.execution.child;

import java.time.Duration;

import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.restart.HeartbeatTimer;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.time.Time;

/**
 * Reports an incarnation's heartbeats to the coordinator, and times it out if they stop.
 * Only a child with a heartbeat timeout has one. Any thread may record a heartbeat, and
 * one thread calls {@link #check}.
 */
final class HeartbeatWatch {

    private final Incarnation child;

    private final HeartbeatTimer timer;

    /** Whether the bean's customizers have returned, which starts the timer. */
    private volatile boolean started;

    HeartbeatWatch(Incarnation child, Duration timeout) {
        this.child = child;
        this.timer = new HeartbeatTimer(timeout);
    }

    void start() {
        this.started = true;
    }

    /** Begin a new period, because the child has to connect again. */
    void restart() {
        this.timer.restart();
    }

    void beat() {
        if (this.child.hasActiveRole() && this.timer.beat(Time.now().toEpochMilli())) {
            report(false);
        }
    }

    /** Return the time of the last heartbeat in milliseconds since 1970, or 0. */
    long lastHeartbeat() {
        return this.timer.lastHeartbeat();
    }

    /** Count the time since the last check, unless the child could not work in it. */
    void check(long nanos) {
        if (isHeartbeatDue() && this.timer.advance(nanos, () -> report(true))) {
            this.child.timeOut();
        }
    }

    private boolean isHeartbeatDue() {
        ExecutionState execution = this.child.executionState();
        return !this.child.hasFailed() && this.child.hasActiveRole() && this.started
                && !StoreWait.isWaiting(execution.thread()) && execution.phase() == ExecutionState.Phase.RUNNING
                && !execution.mayBeFenced() && !this.child.work().holdsSections()
                && !this.child.claim().loader().isLoading();
    }

    private void report(boolean quiet) {
        this.child.host()
            .signal(new CoordinatorInput.Heartbeats(this.child.key(), this.child.startEpoch(), this.child.number(),
                    quiet));
    }

}
