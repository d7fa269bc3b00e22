package io.processhub.internal.monitor;

import java.time.Duration;

import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which interrupts the renewal of a timeout withdraws. */
class DeadlineTest {

    private final ExecutionMonitor monitor = new ExecutionMonitor(ExecutionSettings.DEFAULT);

    @Test
    void onlyTheFirstInterruptIsWithdrawn() {
        try (var deadline = this.monitor.interruptAfter(Duration.ZERO, () -> false)) {
            deadline.renew();
            this.monitor.checkCalls();
            deadline.renew();
            assertThat(Thread.interrupted()).isFalse();
            this.monitor.checkCalls();
            deadline.renew();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void stoppingChildStaysInterrupted() {
        try (var deadline = this.monitor.interruptAfter(Duration.ZERO, () -> true)) {
            this.monitor.checkCalls();
            deadline.renew();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void interruptBeforeTheTimeoutRemains() {
        try (var deadline = this.monitor.interruptAfter(Duration.ofHours(1), () -> false)) {
            Thread.currentThread().interrupt();
            deadline.renew();
            assertThat(Thread.interrupted()).isTrue();
        }
    }

}
