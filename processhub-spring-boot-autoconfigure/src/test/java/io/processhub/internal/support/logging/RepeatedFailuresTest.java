package io.processhub.internal.support.logging;

import java.time.Duration;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("actuator")
@ExtendWith(OutputCaptureExtension.class)
class RepeatedFailuresTest {

    private final RepeatedFailures failures = new RepeatedFailures();

    @Test
    void countIsLoggedAfterTheLastFailureAndALaterOneIsNewAgain(CapturedOutput output) {
        assertThat(IntStream.range(0, 100).filter((i) -> isFirst("order-" + i, "timeout"))).containsExactly(0);
        elapse(10);
        elapse(20);
        assertThat(output).containsOnlyOnce("Children of type")
            .contains("Children of type 'order' failed: 99 more in the last 10 s. The latest was order-99: timeout");
        assertThat(isFirst("order-0", "timeout")).isTrue();
    }

    @Test
    void causesThatAllDifferDoNotFillTheLog() {
        assertThat(IntStream.range(0, 100).filter((i) -> isFirst("order", "cause " + i))).hasSize(11);
    }

    private boolean isFirst(String id, String cause) {
        return this.failures.isFirst(ChildKey.of(id), "order", "failed", cause, cause);
    }

    private void elapse(int seconds) {
        Time.advance(Duration.ofSeconds(seconds));
        this.failures.logDue();
    }

}
