package io.processhub.internal.execution.child;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

import io.processhub.internal.execution.progress.ClaimStatus;
import io.processhub.internal.support.time.MonotonicClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests whether an incarnation may act while its member's lease has expired. */
@Tag("supervision")
@Tag("quorum")
class ExecutionStateTest {

    private final MonotonicClock clock = new MonotonicClock();

    private final LeaseDeadline lease = new LeaseDeadline(this.clock, true, Duration.ofSeconds(1),
            Duration.ofSeconds(3));

    private final AtomicInteger fencedNotifications = new AtomicInteger();

    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

    private final ExecutionState state = new ExecutionState(this.lease, new Thread(),
            this.fencedNotifications::incrementAndGet);

    /** Run the check on a new thread, and return once that thread is waiting. */
    private PendingCheck startCheck(BooleanSupplier question) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        Thread thread = Thread.ofPlatform().start(() -> {
            boolean answered = question.getAsBoolean();
            this.interrupted.complete(Thread.currentThread().isInterrupted());
            answer.complete(answered);
        });
        await().until(() -> thread.getState() == Thread.State.TIMED_WAITING);
        return new PendingCheck(thread, answer);
    }

    private record PendingCheck(Thread thread, CompletableFuture<Boolean> answer) {
    }

    private void renew() {
        this.lease.renew(this.clock.instant().plusSeconds(60));
    }

    @Test
    void newLeaseDoesNotRestoreTheClaimOfAnAbortedChild() {
        assertThat(this.state.claimStatus()).isEqualTo(ClaimStatus.UNCONFIRMED);
        renew();
        assertThat(this.state.claimStatus()).isEqualTo(ClaimStatus.HELD);
        this.state.stop();
        renew();
        assertThat(this.state.claimStatus()).isEqualTo(ClaimStatus.REVOKED);
    }

    @Test
    void childIsActiveAgainWhenLeaseIsRenewed() {
        PendingCheck asking = startCheck(this.state::isActive);
        renew();
        assertThat(asking.answer().join()).isTrue();
        assertThat(this.fencedNotifications).hasValue(0);
    }

    /**
     * On a member that is short of CPU time, a waiting thread may not run again for
     * seconds. If the waiters resumed one after another, those delays would add up.
     */
    @Test
    void waiterThatGetsNoProcessorDelaysNeitherTheRenewalNorOtherChildren() {
        PendingCheck other = startCheck(this.state::isActive);
        CompletableFuture<Boolean> processor = new CompletableFuture<>();
        Thread starved = Thread.ofVirtual().start(() -> this.lease.await(processor::join));
        try {
            await().until(() -> starved.getState() == Thread.State.WAITING);
            Thread loop = Thread.ofPlatform().start(this::renew);

            await().until(() -> !loop.isAlive() && other.answer().isDone());
            assertThat(other.answer()).isCompletedWithValue(true);
        }
        finally {
            processor.complete(true);
        }
    }

    @Test
    void applicationInterruptDoesNotEndWaitForLease() {
        PendingCheck asking = startCheck(this.state::isActive);
        asking.thread().interrupt();
        await().until(() -> !asking.thread().isInterrupted());
        renew();
        assertThat(asking.answer().join()).isTrue();
        assertThat(this.interrupted.join()).as("the interrupt flag is restored").isTrue();
    }

    @Test
    void finalCheckpointIsAllowedOnInterruptedThread() {
        this.state.stop();
        PendingCheck asking = startCheck(() -> {
            Thread.currentThread().interrupt();
            return this.state.holdsClaim();
        });
        renew();
        assertThat(asking.answer().join()).isTrue();
    }

    @Test
    void stopEndsWaitForLease() {
        PendingCheck asking = startCheck(this.state::isActive);
        this.state.stop();
        assertThat(asking.answer().join()).isFalse();
        assertThat(this.fencedNotifications).as("the member needs no notification").hasValue(0);
    }

    @Test
    void fencingIsPermanentAndReportedOnce() {
        renew();
        this.state.limit(Instant.EPOCH);
        assertThat(this.state.isActive()).isFalse();
        assertThat(this.fencedNotifications).hasValue(1);
        this.state.limit(null);
        assertThat(this.state.isActive()).as("a fenced child stays inactive").isFalse();
        assertThat(this.fencedNotifications).hasValue(1);
    }

}
