package io.processhub.internal.member.request;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

import org.jspecify.annotations.Nullable;

/**
 * The futures of requests in flight. They are completed on virtual threads, so that
 * application callbacks never run on the hub's loop.
 */
public final class PendingFutures<T> {

    private final Executor executor;

    private final Map<Long, CompletableFuture<T>> open = new ConcurrentHashMap<>();

    /**
     * The last request number. Its upper bits are random, so that numbers are unique
     * across members and restarts of the hub.
     */
    private final AtomicLong number = new AtomicLong(ThreadLocalRandom.current().nextLong() & ~0xFFFFFFFL);

    private volatile @Nullable RuntimeException failure;

    PendingFutures(Executor executor) {
        this.executor = executor;
    }

    record Call<T>(long number, CompletableFuture<T> future) {
    }

    Call<T> begin() {
        Call<T> call = new Call<>(this.number.incrementAndGet(), new CompletableFuture<>());
        this.open.put(call.number(), call.future());
        RuntimeException reason = this.failure;
        if (reason != null && this.open.remove(call.number()) != null) {
            call.future().completeExceptionally(reason);
        }
        return call;
    }

    public void complete(long number, T result) {
        CompletableFuture<T> future = this.open.remove(number);
        if (future != null) {
            future.completeAsync(() -> result, this.executor);
        }
    }

    /** Fail all pending and future requests. */
    void failAll(RuntimeException reason) {
        this.failure = reason;
        for (long number : List.copyOf(this.open.keySet())) {
            CompletableFuture<T> future = this.open.remove(number);
            if (future != null) {
                this.executor.execute(() -> future.completeExceptionally(reason));
            }
        }
    }

}
