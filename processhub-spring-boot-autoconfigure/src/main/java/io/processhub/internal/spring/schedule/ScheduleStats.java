package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.monitor.BusyChildren;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import io.processhub.internal.support.health.Stall;
import org.jspecify.annotations.Nullable;

/**
 * What this member knows about one schedule, for its meters, health and log. Thread-safe.
 */
public final class ScheduleStats {

    /** How late a run may be before health reports it. */
    private static final Duration TOLERATED_DELAY = Duration.ofMinutes(1);

    private final String hubId;

    private final String name;

    private final LocalHub hub;

    private final InstantSource clock;

    private final AtomicLongArray runs = new AtomicLongArray(Outcome.values().length);

    private final AtomicLongArray nanos = new AtomicLongArray(Outcome.values().length);

    /** When the next run is due here, or since when no member has run the child. */
    private volatile @Nullable Instant due;

    /** The latest run that has ended, unless another member has since run the child. */
    private volatile @Nullable Run lastRun;

    private final AtomicLong longestNanos = new AtomicLong();

    private final Stall stall;

    /** Whether the method is running, or has run since the last check of the progress. */
    private volatile boolean progressed;

    private volatile boolean running;

    private volatile @Nullable Instant applicationStartedAt;

    /**
     * Whether this member has stored the schedule, or has seen it paused or elsewhere.
     */
    private volatile boolean established;

    ScheduleStats(String hubId, String name, LocalHub hub, InstantSource clock) {
        this.hubId = hubId;
        this.name = name;
        this.hub = hub;
        this.clock = clock;
        this.stall = new Stall("The runs of schedule " + name);
    }

    public String hubId() {
        return this.hubId;
    }

    public String name() {
        return this.name;
    }

    void applicationStarted() {
        this.applicationStartedAt = this.clock.instant();
    }

    void markEstablished() {
        this.established = true;
    }

    /**
     * Return when the schedule begins if it has no stored state. A new one begins with
     * the application, however late its child is created. One whose state was deleted or
     * lost begins now, so that it does not repeat its runs.
     */
    Instant beginning() {
        Instant started = this.applicationStartedAt;
        return (started != null && !this.established) ? started : this.clock.instant();
    }

    void update(ScheduleState state) {
        Run last = state.lastRun();
        this.due = state.nextRun();
        this.lastRun = last;
        if (last != null && last.endedAt() != null && last.outcome() != Outcome.INTERRUPTED) {
            // A stored duration may include a slow write, so measured ones are preferred.
            this.longestNanos.compareAndSet(0, Duration.between(last.startedAt(), last.endedAt()).toNanos());
        }
    }

    /**
     * Enter the chain for a run, which is reported if it takes twice as long as any that
     * this member knows of. A schedule whose runs are always long is therefore reported
     * only once.
     */
    Execution begin(Run run) {
        this.running = true;
        Duration expected = Duration.ofNanos(2 * this.longestNanos.get());
        return new Execution(Kind.HUB_SCHEDULED, codeOwner(), "its run for " + run.scheduledTime()) {

            @Override
            protected ExecutionMonitor.Watch watch() {
                return owner().monitor().watch(key(), operation(), expected);
            }

        }.begin();
    }

    /** Execute a run, and count it for the ranking of the busiest children. */
    void measure(Runnable run) {
        this.hub.monitor().busy().measure(new Runs(key()), run);
    }

    /** Remove the schedule from that ranking, because its child has ended here. */
    void endMeasuring() {
        this.hub.monitor().busy().remove(new Runs(key()));
    }

    /** Record that the chain of a run has been left. */
    void ended() {
        this.progressed = true;
        this.running = false;
    }

    /** Report a schedule that is due and does not run. Called every few seconds. */
    void checkProgress() {
        if (this.hub.isAlive() && this.hub.registry().find(key()).filter(this::isPausedOrElsewhere).isPresent()) {
            markEstablished();
        }
        boolean waiting = !this.progressed && !this.running && this.hub.isAlive() && this.hub.quorum().held()
                && overdue().isPositive();
        this.progressed = false;
        if (!waiting) {
            this.stall.end();
        }
        else if (this.hub.registry()
            .find(key())
            .flatMap(ChildRecord::active)
            .filter((claim) -> claim.state() == Claim.State.RUNNING)
            .isEmpty()) {
            this.stall.continues("child " + key() + " is not running");
        }
        else {
            this.stall.continues(this.hub.inspector().vitals().writes().problem());
        }
    }

    private boolean isPausedOrElsewhere(ChildRecord record) {
        return record.isPaused()
                || record.active().filter((claim) -> !claim.member().equals(this.hub.localMember().id())).isPresent();
    }

    CodeOwner codeOwner() {
        return new CodeOwner(key(), key().value(), this.hub.monitor(), null, null, null);
    }

    /** Count an exception of a run, and return whether it should be logged in full. */
    boolean isNewFailure(Throwable failure) {
        return this.hub.monitor().failures().isFirst(key(), key().value(), "failed in a scheduled run", failure);
    }

    private ChildKey key() {
        return ChildKey.of(ScheduleKeys.PREFIX + this.name);
    }

    /** Describe why the schedule needs an operator's attention, if it does. */
    List<String> problems() {
        List<String> problems = new ArrayList<>();
        Duration overdue = overdue();
        this.hub.monitor()
            .blocked(key()::equals, 1)
            .forEach((code) -> problems
                .add("The schedule has been blocked for " + code.seconds() + " s in " + code.operation() + "."));
        if (overdue.compareTo(TOLERATED_DELAY) > 0) {
            problems.add("The next run is " + overdue.toSeconds() + " s overdue.");
        }
        Optional.ofNullable(this.stall.problem()).ifPresent(problems::add);
        Run last = this.lastRun;
        if (last != null && last.outcome() != Outcome.SUCCEEDED) {
            problems.add("The run for " + last.scheduledTime() + ((last.outcome() == Outcome.FAILED)
                    ? " failed: " + last.error() : " was interrupted on " + last.member() + "."));
        }
        return problems;
    }

    void record(Outcome outcome, long elapsedNanos) {
        this.runs.incrementAndGet(outcome.ordinal());
        this.nanos.addAndGet(outcome.ordinal(), elapsedNanos);
        this.longestNanos.accumulateAndGet(elapsedNanos, Math::max);
    }

    public long runs(Outcome outcome) {
        return this.runs.get(outcome.ordinal());
    }

    public long nanos(Outcome outcome) {
        return this.nanos.get(outcome.ordinal());
    }

    /**
     * Return how long the next run has been overdue. The result is zero while the
     * schedule is paused or another member runs the child. If no member does, it counts
     * from when this method first noticed.
     */
    public Duration overdue() {
        Optional<ChildRecord> record = this.hub.registry().find(key());
        if (record.filter(ChildRecord::isPaused).isPresent()) {
            this.due = null;
            return Duration.ZERO;
        }
        Claim claim = record.flatMap(ChildRecord::active).orElse(null);
        if (claim != null && claim.state() != Claim.State.FAILED && !claim.member().equals(this.hub.localMember().id())
                && this.hub.members().stream().anyMatch((member) -> member.id().equals(claim.member()))) {
            this.due = null;
            this.lastRun = null;
            return Duration.ZERO;
        }
        Instant now = this.clock.instant();
        Instant since = this.due;
        if (since == null) {
            this.due = now;
        }
        return (since != null && since.isBefore(now)) ? Duration.between(since, now) : Duration.ZERO;
    }

    /** The runs of a schedule, which have no queue. */
    private record Runs(ChildKey key) implements BusyChildren.Mailbox {

        @Override
        public int queued() {
            return 0;
        }

    }

}
