package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which interrupts the renewal of a timeout withdraws. */
@Tag("calls")
@Tag("messages")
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
    void requestedInterruptIsWithdrawnOnceAndRepeatedLater() {
        try (var deadline = this.monitor.interruptAfter(null, () -> false)) {
            CompletableFuture.runAsync(deadline::interruptNow, Thread::startVirtualThread).join();
            deadline.renew();
            deadline.resume();
            this.monitor.checkCalls();
            assertThat(Thread.interrupted()).isFalse();

            for (long i = 0; i <= ExecutionSettings.DEFAULT.blockedAfter().toSeconds(); i++) {
                Time.advance(Duration.ofSeconds(1));
                this.monitor.checkCalls();
            }
            deadline.renew();
            assertThat(Thread.interrupted()).isTrue();
            this.monitor.checkCalls();
            assertThat(Thread.interrupted()).isFalse();
            assertThat(deadline.isExceeded()).isFalse();
        }
    }

    @Test
    void interruptThatIsRequestedWhileATransactionBeginsRemains() {
        try (var deadline = this.monitor.interruptAfter(null, () -> false)) {
            deadline.pause();
            CompletableFuture.runAsync(deadline::interruptNow, Thread::startVirtualThread).join();
            deadline.resume();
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
