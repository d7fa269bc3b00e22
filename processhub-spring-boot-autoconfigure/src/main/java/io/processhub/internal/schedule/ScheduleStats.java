package io.processhub.internal.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLongArray;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Hub;
import io.processhub.internal.protocol.ScheduleKeys;
import io.processhub.internal.schedule.ScheduleState.Outcome;
import org.jspecify.annotations.Nullable;

/** What this member knows about one schedule, for its meters. Thread-safe. */
public final class ScheduleStats {

    private final String hubId;

    private final String name;

    private final Hub hub;

    private final InstantSource clock;

    private final AtomicLongArray runs = new AtomicLongArray(Outcome.values().length);

    private final AtomicLongArray nanos = new AtomicLongArray(Outcome.values().length);

    /** When the next run is due here, or since when no member has run the child. */
    private volatile @Nullable Instant due;

    ScheduleStats(String hubId, String name, Hub hub, InstantSource clock) {
        this.hubId = hubId;
        this.name = name;
        this.hub = hub;
        this.clock = clock;
    }

    public String hubId() {
        return this.hubId;
    }

    public String name() {
        return this.name;
    }

    void expect(Instant next) {
        this.due = next;
    }

    void record(Outcome outcome, long elapsedNanos) {
        this.runs.incrementAndGet(outcome.ordinal());
        this.nanos.addAndGet(outcome.ordinal(), elapsedNanos);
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
        Optional<ChildRecord> record = this.hub.registry().find(ChildKey.of(ScheduleKeys.PREFIX + this.name));
        if (record.filter(ChildRecord::isPaused).isPresent()) {
            this.due = null;
            return Duration.ZERO;
        }
        Claim claim = record.flatMap(ChildRecord::active).orElse(null);
        if (claim != null && claim.state() != Claim.State.FAILED && !claim.member().equals(this.hub.localMember().id())
                && this.hub.members().stream().anyMatch((member) -> member.id().equals(claim.member()))) {
            this.due = null;
            return Duration.ZERO;
        }
        Instant now = this.clock.instant();
        Instant since = this.due;
        if (since == null) {
            this.due = now;
        }
        return (since != null && since.isBefore(now)) ? Duration.between(since, now) : Duration.ZERO;
    }

}
