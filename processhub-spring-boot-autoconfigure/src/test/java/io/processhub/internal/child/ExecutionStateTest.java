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

/** Whether an incarnation may act while the lease of its member is over. */
class ExecutionStateTest {

    private final MonotonicClock clock = new MonotonicClock();

    private final LeaseEnd lease = new LeaseEnd(this.clock, true, Duration.ofSeconds(1));

    private final AtomicInteger found = new AtomicInteger();

    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    private final ExecutionState activity = new ExecutionState(this.lease, new Thread(), this.found::incrementAndGet);

    /** Asks on a thread of its own, and returns when that waits for an answer. */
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
    void itActsAgainWhenTheLeaseIsRenewed() {
        Asking asking = ask(this.activity::isActive);
        renew();
        assertThat(asking.answer().join()).isTrue();
        assertThat(this.found).hasValue(0);
    }

    @Test
    void anInterruptOfTheApplicationSaysNothingAboutTheLease() {
        Asking asking = ask(this.activity::isActive);
        asking.thread().interrupt();
        await().until(() -> !asking.thread().isInterrupted());
        renew();
        assertThat(asking.answer().join()).isTrue();
        assertThat(this.interrupted.join()).as("the interrupt is put back").isTrue();
    }

    @Test
    void whatIsKeptAtTheEndIsKeptThoughTheThreadWasInterrupted() {
        this.activity.stop();
        Asking asking = ask(() -> {
            Thread.currentThread().interrupt();
            return this.activity.isEntitled();
        });
        renew();
        assertThat(asking.answer().join()).isTrue();
    }

    @Test
    void itDoesNotWaitAnyLongerWhenItHasToStop() {
        Asking asking = ask(this.activity::isActive);
        this.activity.stop();
        assertThat(asking.answer().join()).isFalse();
        assertThat(this.found).as("its member knows").hasValue(0);
    }

    @Test
    void itsMemberIsToldOnceThatItNeverActsAgain() {
        renew();
        this.activity.limit(Instant.EPOCH);
        assertThat(this.activity.isActive()).isFalse();
        assertThat(this.found).hasValue(1);
        this.activity.limit(null);
        assertThat(this.activity.isActive()).as("whoever asked has given up").isFalse();
        assertThat(this.found).hasValue(1);
    }

}
