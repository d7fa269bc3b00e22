package io.processhub.internal.spring.schedule;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.HubScheduled.Missed;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleState.Run;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** The history in a schedule's state, and how it passes between releases. */
@Tag("schedules")
@Tag("upgrades")
class ScheduleHistoryTest {

    private static final ChildKey KEY = ChildKey.of("@schedule/job");

    private static final Instant NOON = Instant.parse("2027-01-10T12:00:00Z");

    private static final Timetable EVERY_MINUTE = new Timetable.Interval(Duration.ofMinutes(1), Duration.ZERO, false);

    private static final ScheduleState NEW = ScheduleState.of(null, EVERY_MINUTE, NOON);

    private final StateCodec codec = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1 << 20);

    @Test
    void theLastTwentyRunsAreRetainedNewestFirst() {
        assertThat(run(NEW, 25).recentRuns()).extracting(Run::scheduledTime)
            .containsExactlyElementsOf(IntStream.range(0, 20).mapToObj((i) -> minute(24 - i)).toList());
    }

    @Test
    void changedTimetableRetainsTheRuns() {
        ScheduleState state = run(NEW, 3);
        Timetable hourly = new Timetable.Interval(Duration.ofHours(1), Duration.ZERO, false);
        assertThat(ScheduleState.of(state, hourly, minute(2)).recentRuns()).hasSize(3).isEqualTo(state.recentRuns());
    }

    @Test
    void triggersAtTheSameInstantAreSeparateRuns() {
        ScheduleState once = end(NEW.start(NOON, NOON, "a"), Outcome.SUCCEEDED, null, NOON);
        assertThat(end(once.start(NOON, NOON, "a"), Outcome.SUCCEEDED, null, NOON).recentRuns()).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource({ "SUCCEEDED, 3, 3000", "FAILED, 3, 3000", "INTERRUPTED, 3,", "SUCCEEDED, -3, 0" })
    void durationIsKnownUnlessTheRunWasInterrupted(Outcome outcome, int endSeconds, @Nullable Long millis) {
        assertThat(EndedRun.listOf(end(start(NEW), outcome, null, NOON.plusSeconds(endSeconds))))
            .extracting(EndedRun::tookMillis)
            .containsExactly(millis);
    }

    @ParameterizedTest
    @CsvSource({ "4, 1", "16, 3", "80, 20" })
    void stateWithTheLargestErrorsFitsItsLimit(int kilobytes, int runs) {
        ScheduleState state = NEW;
        for (int i = 0; i < 25; i++) {
            state = end(start(state), Outcome.FAILED, "\0".repeat(ScheduleState.MAX_ERROR_LENGTH), minute(i))
                .fitInto(kilobytes * 1024);
        }
        assertThat(write(start(state))).hasSizeLessThanOrEqualTo(kilobytes * 1024);
        assertThat(state.recentRuns()).hasSize(runs).startsWith(state.lastRun());
    }

    @Test
    void stateOfE7490001ContinuesWithItsLastRun() {
        ScheduleState state = read(
                """
                        {"schedule":"fixed rate PT0.3S","nextRun":"2027-01-10T00:04:53.276528419Z",
                        "lastTime":"2027-01-10T00:04:52.976528419Z","running":null,
                        "lastRun":{"scheduledTime":"2027-01-10T00:04:52.976528419Z","startedAt":"2027-01-10T00:04:53.002866305Z",
                        "member":"127.0.0.1:16871#f9132a6e","endedAt":"2027-01-10T00:04:53.013211873Z","outcome":"SUCCEEDED","error":null}}"""
                    .getBytes(StandardCharsets.UTF_8));
        assertThat(state.recentRuns()).extracting(Run::member).containsExactly("127.0.0.1:16871#f9132a6e");
        assertThat(run(state, 1).recentRuns()).hasSize(2).endsWith(state.lastRun());
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 1, 25 })
    void rollbackToE7490001ContinuesTheScheduleAndKeepsItsHistory(int runs) {
        ScheduleState before = start(run(NEW, runs));
        byte[] stored = write(before);

        ReleasedState found = (ReleasedState) this.codec.readKeeping(KEY, stored, ReleasedState.class, () -> {
        });
        assertThat(found.nextRun()).isEqualTo(before.nextRun());
        assertThat(found.running()).isNotNull();
        ReleasedRun next = new ReleasedRun(minute(99), minute(99), "old", null, null, null);
        ReleasedRun ended = new ReleasedRun(minute(99), minute(99), "old", minute(99), ReleasedOutcome.SUCCEEDED, null);
        stored = writeAsReleased(stored,
                new ReleasedState(found.schedule(), minute(100), minute(99), next, found.lastRun()));
        stored = writeAsReleased(stored, new ReleasedState(found.schedule(), minute(100), minute(99), null, ended));

        ScheduleState after = read(stored);
        assertThat(after.nextRun()).isEqualTo(minute(100));
        assertThat(after.recentRuns().getFirst().member()).isEqualTo("old");
        assertThat(after.recentRuns().stream().skip(1)).isEqualTo(before.recentRuns().stream().limit(19).toList());
        assertThat(run(after, 1).recentRuns()).extracting(Run::scheduledTime).startsWith(minute(100), minute(99));
    }

    private byte[] write(ScheduleState state) {
        return this.codec.write(KEY, state, ScheduleState.class);
    }

    private ScheduleState read(byte[] stored) {
        return (ScheduleState) this.codec.readWhole(KEY, stored, ScheduleState.class);
    }

    private byte[] writeAsReleased(byte[] stored, ReleasedState next) {
        return this.codec.keepUnknownFields(KEY, stored, this.codec.write(KEY, next, ReleasedState.class),
                ReleasedState.class);
    }

    private static ScheduleState run(ScheduleState from, int times) {
        ScheduleState state = from;
        for (int i = 0; i < times; i++) {
            state = end(start(state), Outcome.SUCCEEDED, null, state.nextRun());
        }
        return state;
    }

    private static ScheduleState start(ScheduleState state) {
        return state.advance(EVERY_MINUTE, Missed.RUN_ONCE, state.nextRun(), "10.0.0.1:5701#1");
    }

    private static ScheduleState end(ScheduleState state, Outcome outcome, @Nullable String error, Instant now) {
        return state.end(Objects.requireNonNull(state.running()), outcome, error, EVERY_MINUTE, now);
    }

    private static Instant minute(int number) {
        return NOON.plus(Duration.ofMinutes(number));
    }

    /** The state as e7490001 declares it. Do not change these records. */
    record ReleasedState(String schedule, Instant nextRun, @Nullable Instant lastTime, @Nullable ReleasedRun running,
            @Nullable ReleasedRun lastRun) {
    }

    record ReleasedRun(Instant scheduledTime, Instant startedAt, String member, @Nullable Instant endedAt,
            @Nullable ReleasedOutcome outcome, @Nullable String error) {
    }

    enum ReleasedOutcome {

        SUCCEEDED, FAILED, INTERRUPTED

    }

}
