package io.processhub.internal.spring.schedule;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.processhub.HubScheduled.Missed;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.scheduling.support.CronExpression;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("schedules")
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

    @ParameterizedTest
    @ValueSource(strings = { "UTC", "Z", "Europe/Berlin" })
    void dueRunSurvivesAChangeOfTheZone(ZoneId zone) {
        CronExpression daily = CronExpression.parse("0 0 12 * * *");
        ScheduleState stored = ScheduleState.of(null, new Timetable.Cron(daily, ZoneId.of("Etc/UTC")),
                NOON.minusSeconds(60));

        assertThat(ScheduleState.of(stored, new Timetable.Cron(daily, zone), NOON.plusSeconds(60)).nextRun())
            .isEqualTo(NOON);
    }

    /**
     * The expected times come from watching each zone's wall clock, not from a cron
     * parser.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            @hourly          | false | ..:00
            0 */15 * * * *   | false | ..:..
            0 45 * * * *     | false | ..:45
            0 30 */2 * * *   | false | .[02468]:30
            @daily           | true  | 00:00
            0 30 2 * * *     | true  | 02:30
            0 15,45 0-3 * * * | true | 0[0-3]:[14]5
            0 30 23 * * *    | true  | 23:30
            """)
    @Tag("variation")
    void everyTransitionOfEveryZoneFollowsTheManual(String expression, boolean fixedHours, String times) {
        Predicate<String> matches = Pattern.compile(times).asMatchPredicate();
        Instant end = Instant.now().plus(Duration.ofDays(2 * 366));
        int checked = 0;
        for (String id : new TreeSet<>(ZoneId.getAvailableZoneIds())) {
            ZoneId zone = ZoneId.of(id);
            Timetable.Cron cron = new Timetable.Cron(CronExpression.parse(expression), zone);
            for (ZoneOffsetTransition change = zone.getRules().nextTransition(Instant.now()); change != null
                    && change.getInstant()
                        .isBefore(end); change = zone.getRules().nextTransition(change.getInstant())) {
                TreeSet<Instant> expected = watchClock(zone, change.getInstant(), fixedHours, matches);
                for (int quarter = -12; quarter <= 12; quarter++) {
                    Instant time = change.getInstant().plusSeconds(900L * quarter);
                    assertThat(cron.next(time)).as("%s after %s", id, time).isEqualTo(expected.higher(time));
                }
                assertThat(cron.next(expected.first())).as(id).isEqualTo(expected.higher(expected.first()));
                assertThat(cron.latest(expected.first(), change.getInstant())).as(id)
                    .isEqualTo(expected.floor(change.getInstant()));
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(100);
    }

    private static TreeSet<Instant> watchClock(ZoneId zone, Instant around, boolean fixedHours,
            Predicate<String> matches) {
        TreeSet<Instant> due = new TreeSet<>();
        Instant start = around.minus(Duration.ofHours(30));
        LocalDateTime unseen = LocalDateTime.ofInstant(start, zone);
        for (int quarter = 0; quarter < 240; quarter++) {
            Instant time = start.plusSeconds(900L * quarter);
            LocalDateTime shown = LocalDateTime.ofInstant(time, zone);
            // A fixed hour is due when the clock first reaches or passes it, and any
            // other whenever the clock shows it.
            for (unseen = fixedHours ? unseen : shown; !unseen.isAfter(shown); unseen = unseen.plusMinutes(15)) {
                if (matches.test(unseen.toLocalTime().toString())) {
                    due.add(time);
                }
            }
        }
        return due;
    }

}
