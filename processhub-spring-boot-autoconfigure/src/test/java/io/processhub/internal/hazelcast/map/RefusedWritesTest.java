package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import com.hazelcast.splitbrainprotection.SplitBrainProtectionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
class RefusedWritesTest {

    private final Throwable rejection = new SplitBrainProtectionException("too few");

    private final Queue<CompletionStage<String>> responses = new ConcurrentLinkedQueue<>();

    private final CompletableFuture<String> waiting = new CompletableFuture<>();

    private final BlockingQueue<Object> results = new ArrayBlockingQueue<>(10);

    @Test
    void rejectedWriteIsRetriedUntilItSucceeds() throws Exception {
        this.responses.add(CompletableFuture.failedStage(this.rejection));
        this.responses.add(CompletableFuture.failedStage(this.rejection));
        this.responses.add(CompletableFuture.completedStage("written"));
        write(Duration.ofMinutes(1));
        assertThat(this.results.poll(30, TimeUnit.SECONDS)).isEqualTo("written");
        assertThat(this.responses).isEmpty();
        assertThat(this.results).isEmpty();
    }

    @Test
    void rejectedWriteFailsAfterTimeout() throws Exception {
        this.responses.add(CompletableFuture.failedStage(this.rejection));
        write(Duration.ZERO);
        assertThat(this.results.poll(30, TimeUnit.SECONDS)).isSameAs(this.rejection);
    }

    @Test
    void writeIsNotRetriedAfterCallerCancels() throws Exception {
        this.waiting.cancel(false);
        this.responses.add(CompletableFuture.failedStage(this.rejection));
        write(Duration.ofMinutes(1));
        assertThat(this.results.poll(30, TimeUnit.SECONDS)).isSameAs(this.rejection);
    }

    @Test
    void otherFailuresAreNotRetriedBecauseWriteMayHaveBeenApplied() throws Exception {
        Throwable failure = new IllegalStateException("connection lost");
        this.responses.add(CompletableFuture.failedStage(failure));
        write(Duration.ofMinutes(1));
        assertThat(this.results.poll(30, TimeUnit.SECONDS)).isSameAs(failure);
    }

    @Test
    void writeFailsIfMapBecomesUnavailableBeforeRetry() throws Exception {
        this.responses.add(CompletableFuture.failedStage(this.rejection));
        write(Duration.ofMinutes(1));
        assertThat(this.results.poll(30, TimeUnit.SECONDS)).isInstanceOf(IllegalStateException.class);
    }

    private void write(Duration timeout) {
        Supplier<CompletionStage<String>> map = () -> {
            CompletionStage<String> answer = this.responses.poll();
            if (answer == null) {
                throw new IllegalStateException("not active");
            }
            return answer;
        };
        new RejectedWriteRetry(() -> timeout).tryAgain(this.waiting, map,
                (answer, failure) -> this.results.add((answer != null) ? answer : failure));
    }

}
