package io.processhub.internal.spring.schedule;

import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.ProcessHubOperations;
import io.processhub.ScheduledRun;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import io.processhub.test.TestClock;

import org.springframework.util.function.ThrowingConsumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** What the scheduled methods of all members of one test have done, and their clock. */
final class Jobs {

    final TestClock clock;

    final Queue<Execution> executions = new ConcurrentLinkedQueue<>();

    /** Runs inside every scheduled method. */
    volatile ThrowingConsumer<ScheduledRun> body = (_) -> {
    };

    Jobs(String now) {
        this.clock = new TestClock(Instant.parse(now));
    }

    record Execution(String name, Instant time, long epoch) {
    }

    void execute(ScheduledRun run) {
        this.executions.add(new Execution(run.name(), run.scheduledTime(), run.epoch()));
        this.body.accept(run);
    }

    /** Return the scheduled times of a schedule's runs, as times of day in UTC. */
    List<String> times(String name) {
        return this.executions.stream()
            .filter((execution) -> execution.name().equals(name))
            .map((execution) -> LocalTime.ofInstant(execution.time(), ZoneOffset.UTC).toString())
            .toList();
    }

    static ScheduleStatus status(ProcessHubOperations hub, String name) {
        return await()
            .until(() -> ScheduleStatus.of(hub)
                .stream()
                .filter((status) -> status.name().equals(name) && status.unavailable() == null)
                .findFirst(), Optional::isPresent)
            .orElseThrow();
    }

    static Run lastRun(ProcessHubOperations hub, String name) {
        return Objects.requireNonNull(status(hub, name).lastRun());
    }

    /** Return the scheduled time of day and the outcome of each run in the history. */
    static List<String> history(ProcessHubOperations hub, String name) {
        return Objects.requireNonNull(status(hub, name).runs())
            .stream()
            .map((run) -> LocalTime.ofInstant(run.scheduledTime(), ZoneOffset.UTC) + " " + run.outcome())
            .toList();
    }

    /** Wait until a schedule has stored the given next run and is not running. */
    static void awaitNext(ProcessHubOperations hub, String name, String time) {
        await().untilAsserted(() -> {
            ScheduleStatus status = status(hub, name);
            assertThat(status.running()).isNull();
            assertThat(String.valueOf(status.nextRun())).contains(time);
        });
    }

}
