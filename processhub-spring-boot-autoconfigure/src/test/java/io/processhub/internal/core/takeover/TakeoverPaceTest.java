package io.processhub.internal.core.takeover;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.core.settings.RecoverySettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("quorum")
@Tag("extended")
class TakeoverPaceTest {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    private final TakeoverRateLimiter pace = new TakeoverRateLimiter(new RecoverySettings(Duration.ofSeconds(3), 500));

    private static Instant at(long millis) {
        return START.plusMillis(millis);
    }

    private int taken(TakeoverRateLimiter pace, long millis) {
        int taken = 0;
        while (pace.tryAcquire(at(millis))) {
            taken++;
        }
        return taken;
    }

    @Test
    void nothingIsTakenBeforeTheClusterHasSettled() {
        assertThat(this.pace.tryAcquire(START)).as("before any member is known").isFalse();
        this.pace.observeClusterSize(1, START);
        assertThat(taken(this.pace, 2999)).isZero();
        assertThat(this.pace.next(START)).isEqualTo(at(3000));
        assertThat(taken(this.pace, 3000)).isEqualTo(50);
    }

    @Test
    void joinsExtendTheSettleTimeToAtMostFourTimesItsLength() {
        this.pace.observeClusterSize(1, START);
        this.pace.observeClusterSize(2, at(2000));
        assertThat(this.pace.next(at(2000))).isEqualTo(at(5000));
        this.pace.observeClusterSize(1, at(3000));
        assertThat(this.pace.next(at(3000))).as("a departure does not extend the wait").isEqualTo(at(5000));
        for (int second = 3; second < 12; second++) {
            this.pace.observeClusterSize(second, at(second * 1000L));
        }
        assertThat(taken(this.pace, 11_999)).isZero();
        assertThat(taken(this.pace, 12_000)).isPositive();
    }

    @Test
    void joinAfterTheSettleTimeCausesNoWait() {
        this.pace.observeClusterSize(1, START);
        this.pace.observeClusterSize(2, at(3001));
        assertThat(taken(this.pace, 3001)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = { 1, 3, 10, 500, 7777, 100_000 })
    void takeoversExceedTheRateByAtMostOneBurst(int rate) {
        TakeoverRateLimiter limited = new TakeoverRateLimiter(new RecoverySettings(Duration.ZERO, rate));
        limited.observeClusterSize(1, START);
        int taken = 0;
        for (long millis = 0; millis < 10_000; millis += 20) {
            taken += taken(limited, millis);
        }
        assertThat(taken).isBetween(rate * 10 - Math.max(1, rate / 10), rate * 10 + Math.max(1, rate / 10));
    }

    @Test
    void unusedPermitsDoNotAccumulate() {
        this.pace.observeClusterSize(1, START);
        assertThat(taken(this.pace, 3000)).isEqualTo(50);
        assertThat(taken(this.pace, 60_000)).isEqualTo(50);
    }

}
