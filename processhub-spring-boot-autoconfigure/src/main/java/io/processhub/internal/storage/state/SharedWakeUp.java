package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.support.thread.Scheduler;

/**
 * Ends many short waits with one timer. A timed wait of a virtual thread wakes the JDK's
 * timer thread twice, which would cost about a tenth of a confirmed write. Thread-safe.
 */
final class SharedWakeUp {

    static final long DELAY_NANOS = Duration.ofMillis(100).toNanos();

    private List<CompletableFuture<?>> waits = new ArrayList<>();

    /** Complete a future within the delay. */
    synchronized void add(CompletableFuture<?> wait) {
        if (this.waits.isEmpty()) {
            Scheduler.SHARED.after(Duration.ofNanos(DELAY_NANOS), () -> take().forEach((due) -> due.complete(null)));
        }
        this.waits.add(wait);
    }

    private synchronized List<CompletableFuture<?>> take() {
        List<CompletableFuture<?>> taken = this.waits;
        this.waits = new ArrayList<>();
        return taken;
    }

}
