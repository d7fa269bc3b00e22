package io.processhub.internal.support.logging;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
class LogThrottleTest {

    @Test
    void repeatedFailureIsLoggedEveryTenSeconds(CapturedOutput output) {
        LogThrottle log = new LogThrottle(EscapingLogger.of(getClass()));

        for (int i = 0; i < 2000; i++) {
            Time.advance(Duration.ofSeconds((i == 1000) ? 10 : 0));
            log.error("strategy", "Hub feeds: {} failed", "the strategy", new IllegalStateException("attempt " + i));
        }
        log.error("timer", "Hub feeds: {} failed", "a timer", new IllegalStateException("another one"));

        assertThat(output.getOut().lines().filter((line) -> line.contains("Hub feeds: "))).satisfiesExactly(
                (line) -> assertThat(line).endsWith("the strategy failed"),
                (line) -> assertThat(line).endsWith("the strategy failed (999 similar failures suppressed)"),
                (line) -> assertThat(line).endsWith("a timer failed"));
        assertThat(output).contains("attempt 0", "attempt 1000", "another one").doesNotContain("attempt 1001");
    }

    @Test
    void subjectsAndStacksWithTheSameHashAreDistinct() {
        LogThrottle log = new LogThrottle(EscapingLogger.of(getClass()));

        for (String name : List.of("Aa", "BB")) {
            Throwable failure = new IllegalStateException();
            failure.setStackTrace(new StackTraceElement[] { new StackTraceElement("Feed", name, "Feed.java", 1) });
            assertThat(log.warn(name, "Failed")).isTrue();
            assertThat(log.warn(LogThrottle.at("", failure), "Failed")).isTrue();
            assertThat(log.warn(LogThrottle.at("", failure), "Failed")).isFalse();
        }
    }

}
