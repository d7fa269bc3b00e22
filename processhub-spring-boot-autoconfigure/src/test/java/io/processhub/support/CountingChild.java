package io.processhub.support;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.MessageReceiver;
import org.jspecify.annotations.Nullable;

/**
 * A child that counts its calls and checkpoints the count. Half of the children poll
 * {@code isActive()}, and the others sleep.
 */
final class CountingChild implements ChildProcess<@Nullable Object>, Handover<Long>, MessageReceiver<String> {

    private static final Duration PAUSE = Duration.ofMillis(Math.max(50, ClientWorkload.BETWEEN_CALLS.toMillis() / 4));

    private final CounterChecker counts;

    private final TestChildTypes workers;

    private final CompletableFuture<ChildContext<?>> context = new CompletableFuture<>();

    private long count;

    CountingChild(CounterChecker counts, TestChildTypes workers) {
        this.counts = counts;
        this.workers = workers;
    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws Exception {
        this.workers.runTracked(child, () -> {
            this.context.complete(child);
            if (child.key().hashCode() % 2 == 0) {
                Thread.sleep(Long.MAX_VALUE);
            }
            while (this.counts.checkActive(this.workers, child)) {
                child.sleep(PAUSE);
            }
        });
    }

    /** Increment, checkpoint and return the count. */
    @Override
    public synchronized Object receive(String message) {
        ChildContext<?> child = this.context.join();
        if (this.counts.checkActive(this.workers, child)) {
            this.counts.checkCount(this.workers, child, this.count);
        }
        this.count++;
        child.checkpoint(this.count);
        return this.count;
    }

    @Override
    public synchronized Long exportState() {
        return this.count;
    }

    @Override
    public synchronized void importState(Long state) {
        this.count = state;
    }

}
