package io.processhub.internal.time;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class TimeTest {

    @Test
    void pauseCountsAsAQuarterOfASecond() {
        Time.Reading reading = new Time.Reading(0, 0);
        for (int millis : List.of(100, 20_000, 100)) {
            reading = reading.next(reading.at() + Duration.ofMillis(millis).toNanos());
        }

        assertThat(Duration.ofNanos(reading.running())).hasMillis(450);
    }

}
