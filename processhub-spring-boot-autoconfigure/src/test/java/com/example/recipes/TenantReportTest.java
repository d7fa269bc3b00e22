package com.example.recipes;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import com.example.recipes.TenantReport.Times;
import io.processhub.test.ChildTestKit;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the times of the manual's recipe for a cron schedule per tenant. */
@Tag("project")
@Tag("entities")
@Tag("test-kits")
class TenantReportTest {

    private static final Times NIGHTLY = new Times("0 30 2 * * *", "Europe/Berlin");

    private final List<Instant> sent = new CopyOnWriteArrayList<>();

    private ChildTestKit restart(Times times, Instant now, Instant alarm) {
        Reports reports = (_, time) -> this.sent.add(time);
        return ChildTestKit.ofType(TenantReport.class, "report/acme", times)
            .with(reports)
            .clock(new TestClock(now))
            .state(NIGHTLY)
            .alarm(alarm)
            .start();
    }

    @ParameterizedTest
    @CsvSource({ "2027-03-28T01:10:00Z, 2027-03-28T01:30:00Z, 2027-03-29T00:30:00Z",
            "2027-10-31T01:10:00Z, 2027-11-01T01:30:00Z, 2027-11-02T01:30:00Z",
            "2027-10-31T01:10:00Z, 2027-10-31T00:30:00Z, 2027-11-01T01:30:00Z" })
    void restartDuringAClockChangeNeitherSkipsNorRepeatsAReport(Instant now, Instant alarm, Instant next) {
        try (ChildTestKit kit = restart(NIGHTLY, now, alarm)) {
            kit.timePasses(Duration.between(now, next).minusMinutes(1));

            assertThat(this.sent).containsExactly(alarm);
            assertThat(kit.alarm()).contains(next);
        }
    }

    @Test
    void newTimesReplaceTheAlarm() {
        Times daily = new Times("0 0 9 * * *", "UTC");
        try (ChildTestKit kit = restart(daily, Instant.parse("2030-01-01T00:00:00Z"),
                Instant.parse("2030-01-01T01:30:00Z"))) {
            kit.timePasses(Duration.ofHours(10));

            assertThat(this.sent).containsExactly(Instant.parse("2030-01-01T09:00:00Z"));
            assertThat(kit.savedState()).contains(daily);
        }
    }

    @ParameterizedTest
    @CsvSource({ "0 30 2 * * *, 2027-03-27T12:00:00Z, 2027-03-28T01:30:00Z, 2027-03-29T00:30:00Z",
            "0 30 2 * * *, 2027-10-30T12:00:00Z, 2027-10-31T00:30:00Z, 2027-11-01T01:30:00Z",
            "0 */20 * * * *, 2027-03-28T00:50:00Z, 2027-03-28T01:00:00Z, 2027-03-28T01:20:00Z",
            "0 */20 * * * *, 2027-10-31T00:30:00Z, 2027-10-31T00:40:00Z, 2027-10-31T02:00:00Z",
            "0 */20 * * * *, 2027-10-31T01:10:00Z, 2027-10-31T02:00:00Z, 2027-10-31T02:20:00Z" })
    void clockChangeNeitherSkipsNorRepeatsAReport(String cron, Instant now, Instant first, Instant second) {
        Times times = new Times(cron, "Europe/Berlin");

        assertThat(times.after(now)).isEqualTo(first);
        assertThat(times.after(first)).isEqualTo(second);
    }

    @Test
    void expressionThatNeverMatchesIsRejected() {
        assertThatIllegalArgumentException().isThrownBy(() -> new Times("0 0 0 30 2 *", "UTC").after(Instant.EPOCH));
    }

}
