package io.processhub.internal.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commands for a durable store. The commands of a child whose last command
 * failed form separate batches, so that a locked or rejected row delays other children
 * only once. Thread-safe; never blocks.
 */
final class DurableWriteQueue<C extends StateQueue.Command, R> {

    /** The maximum time for which a batch waits for the previous one to finish. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final int MAX_FAILED = 10_000;

    private final Set<ChildKey> failed = ConcurrentHashMap.newKeySet();

    private final StateQueue<C, R> regular;

    private final StateQueue<C, R> retries;

    /**
     * Create an empty queue.
     * @param store executes a batch, blocking until it is committed
     */
    DurableWriteQueue(Function<List<C>, Map<ChildKey, R>> store) {
        Executor threads = new ThreadPoolExecutor(0, Integer.MAX_VALUE, 2, TimeUnit.SECONDS, new SynchronousQueue<>(),
                Threads.virtual("processhub-store"));
        Function<List<C>, CompletionStage<Map<ChildKey, R>>> send = (batch) -> CompletableFuture
            .supplyAsync(() -> store.apply(batch), threads);
        this.regular = new StateQueue<>(MAX_WAIT, send);
        this.retries = new StateQueue<>(MAX_WAIT, send);
    }

    /** Queue a command. The result is the state after it, if there is one. */
    CompletableFuture<@Nullable R> send(C command) {
        StateQueue<C, R> queue = this.failed.remove(command.key()) ? this.retries : this.regular;
        return queue.send(command).whenComplete((_, failure) -> {
            if (failure != null) {
                // Children that never write again would otherwise stay in the set.
                if (this.failed.size() >= MAX_FAILED) {
                    this.failed.clear();
                }
                this.failed.add(command.key());
            }
        });
    }

}
