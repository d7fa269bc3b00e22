package io.processhub.internal.monitor;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class RunningClockTest {

    @Test
    void aPauseCountsAsOneSecond() {
        AtomicLong time = new AtomicLong();
        RunningClock clock = new RunningClock(time::get);
        for (int millis : List.of(100, 20_000, 100)) {
            time.addAndGet(Duration.ofMillis(millis).toNanos());
            clock.tick();
        }
        assertThat(Duration.ofNanos(clock.nanos())).hasMillis(1200);
    }

}
