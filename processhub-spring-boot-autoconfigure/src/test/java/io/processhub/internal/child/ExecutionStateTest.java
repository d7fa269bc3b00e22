package io.processhub.internal.child;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.processhub.internal.runtime.MonotonicClock;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests whether an incarnation may act while its member's lease has expired. */
class ExecutionStateTest {

    private final MonotonicClock clock = new MonotonicClock();

    private final LeaseEnd lease = new LeaseEnd(this.clock, true, Duration.ofSeconds(1));

    private final AtomicInteger found = new AtomicInteger();

    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    private final ExecutionState activity = new ExecutionState(this.lease, new Thread(), this.found::incrementAndGet);

    /** Run the check on a new thread, and return once that thread is waiting. */
    private Asking ask(BooleanSupplier question) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().start(() -> {
            boolean answered = question.getAsBoolean();
            this.interrupted.complete(Thread.currentThread().isInterrupted());
            answer.complete(answered);
        });
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return new Asking(thread, answer);
    }

    private record Asking(Thread thread, CompletableFuture<Boolean> answer) {
    }

    private void renew() {
        this.lease.renew(this.clock.instant().plusSeconds(60));
    }

    @Test
    void childIsActiveAgainWhenLeaseIsRenewed() {
        Asking asking = ask(this.activity::isActive);
        renew();
        assertThat(asking.answer().join()).isTrue();
        assertThat(this.found).hasValue(0);
    }

    @Test
    void applicationInterruptDoesNotEndWaitForLease() {
        Asking asking = ask(this.activity::isActive);
        asking.thread().interrupt();
        await().until(() -> !asking.thread().isInterrupted());
        renew();
        assertThat(asking.answer().join()).isTrue();
        assertThat(this.interrupted.join()).as("the interrupt flag is restored").isTrue();
    }

    @Test
    void finalCheckpointIsAllowedOnInterruptedThread() {
        this.activity.stop();
        Asking asking = ask(() -> {
            Thread.currentThread().interrupt();
            return this.activity.isEntitled();
        });
        renew();
        assertThat(asking.answer().join()).isTrue();
    }

    @Test
    void stopEndsWaitForLease() {
        Asking asking = ask(this.activity::isActive);
        this.activity.stop();
        assertThat(asking.answer().join()).isFalse();
        assertThat(this.found).as("the member needs no notification").hasValue(0);
    }

    @Test
    void fencingIsPermanentAndReportedOnce() {
        renew();
        this.activity.limit(Instant.EPOCH);
        assertThat(this.activity.isActive()).isFalse();
        assertThat(this.found).hasValue(1);
        this.activity.limit(null);
        assertThat(this.activity.isActive()).as("a fenced child stays inactive").isFalse();
        assertThat(this.found).hasValue(1);
    }

}
