package io.processhub.internal.support.time;

import java.time.Duration;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("quorum")
class RunningClockTest {

    @Test
    void pauseCountsAsOneStep() {
        RunningClock clock = new RunningClock(Duration.ofMinutes(1));

        Time.advance(Duration.ofHours(1));

        assertThat(Duration.ofNanos(clock.nanos())).hasMinutes(1);
    }

}
