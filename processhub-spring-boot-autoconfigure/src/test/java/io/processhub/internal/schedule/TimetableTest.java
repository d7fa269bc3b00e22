package io.processhub.internal.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;

import io.processhub.HubScheduled.Missed;
import io.processhub.internal.schedule.ScheduleState.Outcome;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.scheduling.support.CronExpression;

import static org.assertj.core.api.Assertions.assertThat;

class TimetableTest {

    private static final ZoneId BERLIN = ZoneId.of("Europe/Berlin");

    private static final Instant NOON = Instant.parse("2027-01-10T12:00:00Z");

    private static Timetable.Cron cron(String expression) {
        return new Timetable.Cron(CronExpression.parse(expression), BERLIN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 30 2 * * *    | 2027-03-27T01:30:00Z | 2027-03-28T01:00:00Z 2027-03-29T00:30:00Z
            0 0,30 2 * * *  | 2027-03-27T01:30:00Z | 2027-03-28T01:00:00Z 2027-03-29T00:00:00Z
            0 30 2 * * *    | 2027-10-30T00:30:00Z | 2027-10-31T00:30:00Z 2027-11-01T01:30:00Z
            0 30 2 * * *    | 2027-10-31T01:10:00Z | 2027-11-01T01:30:00Z
            0 30 * * * *    | 2027-03-28T00:00:00Z | 2027-03-28T00:30:00Z 2027-03-28T01:30:00Z
            @hourly         | 2027-10-30T23:30:00Z | 2027-10-31T00:00:00Z 2027-10-31T01:00:00Z 2027-10-31T02:00:00Z
            """)
    void daylightSavingChangeNeitherDropsNorRepeatsARun(String expression, Instant after, String expected) {
        for (String time : expected.split(" ", -1)) {
            after = cron(expression).next(after);
            assertThat(after).hasToString(time);
        }
    }

    @Test
    void latestMissedTimeIsFoundAfterALongOutage() {
        Instant now = NOON.plus(Duration.ofDays(3650)).plusMillis(1500);
        assertThat(cron("* * * * * *").latest(NOON, now)).isEqualTo(now.minusMillis(500));
        assertThat(cron("0 0 13 10 1 *").latest(NOON, now)).isEqualTo("2036-01-10T12:00:00Z");
    }

    @Test
    void fixedDelayCountsFromTheEndAndFixedRateFromTheStart() {
        for (boolean fromEnd : new boolean[] { true, false }) {
            Timetable timetable = new Timetable.Interval(Duration.ofSeconds(60), Duration.ofSeconds(5), fromEnd);
            ScheduleState state = ScheduleState.of(null, timetable, NOON);
            assertThat(state.nextRun()).isEqualTo(NOON.plusSeconds(5));
            state = state.advance(timetable, Missed.RUN_ONCE, NOON.plusSeconds(5), "a");
            state = state.end(Objects.requireNonNull(state.running()), Outcome.SUCCEEDED, null, timetable,
                    NOON.plusSeconds(25));
            assertThat(state.nextRun()).isEqualTo(NOON.plusSeconds(fromEnd ? 85 : 65));
        }
    }

    @Test
    void changedExpressionDoesNotRepeatATimeOnAMemberWhoseClockIsBehind() {
        ScheduleState ran = ScheduleState.of(null, cron("0 0 * * * *"), NOON.minusSeconds(1))
            .advance(cron("0 0 * * * *"), Missed.RUN_ONCE, NOON, "a");
        assertThat(ScheduleState.of(ran, cron("0 */10 * * * *"), NOON.minusSeconds(30)).nextRun())
            .isEqualTo(NOON.plusSeconds(600));
    }

}
