package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubOperations;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import org.jspecify.annotations.Nullable;

/**
 * A schedule as operators see it.
 *
 * @param member the member that runs it
 * @param schedule its timetable on that member
 * @param runs its latest runs that have ended, newest first, or null if they are unknown.
 * They come from the stored state if its child did not respond.
 * @param unavailable why its child did not respond. The times are then unknown, except
 * for the stored ones of a paused schedule.
 */
public record ScheduleStatus(String name, @Nullable String member, @Nullable String schedule, @Nullable Instant nextRun,
        @Nullable Run running, @Nullable Run lastRun, @Nullable List<EndedRun> runs, @Nullable String unavailable,
        boolean paused) {

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /**
     * For the stored state, once the child has not responded. The dashboard waits 5 s for
     * both.
     */
    private static final Duration FALLBACK_TIMEOUT = Duration.ofSeconds(1);

    /** Ask all schedules of a hub, including those that only other members declare. */
    public static List<ScheduleStatus> of(ProcessHubOperations hub) {
        return of(hub, (_) -> CompletableFuture.<@Nullable ScheduleState>completedFuture(null));
    }

    /** Ask all schedules, and read the stored states of those that do not respond. */
    public static List<ScheduleStatus> of(ProcessHubOperations hub,
            Function<ChildRecord, CompletableFuture<@Nullable ScheduleState>> stored) {
        return records(hub).map((record) -> ask(hub, record, stored))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .toList();
    }

    /** Return a copy in which each error text has been replaced. */
    public ScheduleStatus withErrors(UnaryOperator<@Nullable String> shown) {
        Run last = this.lastRun;
        return new ScheduleStatus(this.name, this.member, this.schedule, this.nextRun, this.running,
                (last == null) ? null
                        : new Run(last.scheduledTime(), last.startedAt(), last.member(), last.endedAt(), last.outcome(),
                                shown.apply(last.error())),
                (this.runs == null) ? null
                        : this.runs.stream().map((run) -> run.withError(shown.apply(run.error()))).toList(),
                this.unavailable, this.paused);
    }

    public static List<String> names(ProcessHubOperations hub) {
        return records(hub).map(ScheduleStatus::nameOf).toList();
    }

    private static Stream<ChildRecord> records(ProcessHubOperations hub) {
        return hub.withTag(ScheduleKeys.TAG).stream().filter((record) -> ScheduleKeys.isSchedule(record.spec().type()));
    }

    private static String nameOf(ChildRecord record) {
        return record.spec().type().substring(ScheduleKeys.PREFIX.length());
    }

    /** Request one extra run. The future completes when the child has accepted it. */
    public static CompletableFuture<?> trigger(ProcessHubOperations hub, String name) {
        return hub.ask(ScheduleKeys.PREFIX + name, ScheduleChild.TRIGGER, ScheduleState.class);
    }

    private static CompletableFuture<ScheduleStatus> ask(ProcessHubOperations hub, ChildRecord record,
            Function<ChildRecord, CompletableFuture<@Nullable ScheduleState>> stored) {
        if (ScheduleKeys.isDormant(record.spec(), hub.members())) {
            return unavailable(record, null, "No connected member declares the schedule", stored);
        }
        String member = record.active().map((claim) -> claim.member().value()).orElse(null);
        if (record.isPaused()) {
            return stored.apply(record)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .handle((state, _) -> of(record, member, state, "The schedule is paused"));
        }
        CompletableFuture<ScheduleState> reply;
        try {
            reply = hub.ask(record.key().value(), ScheduleChild.STATUS, ScheduleState.class, TIMEOUT);
        }
        catch (ProcessHubException ex) {
            reply = CompletableFuture.failedFuture(ex);
        }
        return reply
            .handle((state, failure) -> (state != null)
                    ? CompletableFuture.completedFuture(of(record, member, state, null))
                    : unavailable(record, member, describe(hub, member, failure), stored))
            .thenCompose(Function.identity());
    }

    /** Show only the stored runs, because the stored times may no longer be true. */
    private static CompletableFuture<ScheduleStatus> unavailable(ChildRecord record, @Nullable String member,
            String reason, Function<ChildRecord, CompletableFuture<@Nullable ScheduleState>> stored) {
        return stored.apply(record)
            .orTimeout(FALLBACK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
            .handle((state, _) -> new ScheduleStatus(nameOf(record), member, null, null, null, null,
                    (state != null) ? EndedRun.listOf(state) : null, reason, record.isPaused()));
    }

    private static ScheduleStatus of(ChildRecord record, @Nullable String member, @Nullable ScheduleState state,
            @Nullable String unavailable) {
        return (state != null)
                ? new ScheduleStatus(nameOf(record), member, state.schedule(), state.nextRun(), state.running(),
                        state.lastRun(), EndedRun.listOf(state), unavailable, record.isPaused())
                : new ScheduleStatus(nameOf(record), member, null, null, null, null, null, unavailable,
                        record.isPaused());
    }

    private static String describe(ProcessHubOperations hub, @Nullable String member, @Nullable Throwable failure) {
        if (hub.members()
            .stream()
            .anyMatch((other) -> other.status() == Member.Status.DRAINING && other.id().value().equals(member))) {
            return "The schedule's member is shutting down, and may still be finishing a run";
        }
        return !hub.quorum().held() ? "This member has no quorum"
                : (failure != null)
                        ? "The schedule has not responded. It may be waiting for its database or its member."
                        : "The schedule is starting";
    }

}
