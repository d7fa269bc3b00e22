package io.processhub.internal.hub;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.internal.protocol.Effect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

@ExtendWith(OutputCaptureExtension.class)
class FailureLogTest {

    @Test
    void repeatedFailureIsLoggedEveryTenSeconds(CapturedOutput output) {
        AtomicLong now = new AtomicLong();
        FailureLog log = new FailureLog("feeds", now::get);
        for (int i = 0; i < 2000; i++) {
            log.add(new Effect.LogFailure("the migration strategy failed", new IllegalStateException("attempt " + i)));
            now.addAndGet(Duration.ofMillis(10).toNanos());
        }
        log.add(new Effect.LogFailure("a timer failed", new IllegalStateException("another one")));
        assertThat(output.getOut().lines().filter((line) -> line.contains("Hub feeds: "))).satisfiesExactly(
                (line) -> assertThat(line).endsWith("Hub feeds: the migration strategy failed; the hub continues"),
                (line) -> assertThat(line)
                    .endsWith("the migration strategy failed (999 similar failures suppressed); the hub continues"),
                (line) -> assertThat(line).endsWith("Hub feeds: a timer failed; the hub continues"));
        assertThat(output).contains("attempt 0", "attempt 1000", "another one").doesNotContain("attempt 1001");
    }

}
