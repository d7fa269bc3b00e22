package io.processhub.internal.storage.store;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import io.processhub.ChildKey;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;

/**
 * Batches state commands, which normally belong to one Hazelcast partition. One batch is
 * in flight at a time, and commands that arrive meanwhile form the next batch. A single
 * command is therefore normally sent immediately, and many moving children share one
 * operation. A batch whose response is lost delays the next one only for a limited time.
 * <p>
 * Nothing is retried here. The children of a failed batch are spread over several smaller
 * ones for their next commands, until a locked or unreadable row fails alone. Its next
 * command is batched with those of other such children. This class is thread-safe and
 * never blocks.
 *
 * @param <C> the type of the commands
 * @param <R> the type of the responses
 */
public final class StateQueue<C extends StateQueue.Command, R> {

    /**
     * The maximum size of a batch, so that one batch does not block its Hazelcast
     * partition for long.
     */
    private static final int MAX_BATCH_BYTES = 256 * 1024;

    /**
     * The maximum number of commands in a batch, so that one SQL statement stays within
     * every database's parameter limit.
     */
    private static final Size MAX_COMMANDS = Size.of("StateQueue.MAX_COMMANDS", 1000);

    private static final int MAX_FAILED = 10_000;

    /**
     * Isolates one command of a full batch in three rounds, without flooding the store.
     */
    private static final int PARTS_AFTER_FAILURE = 16;

    private final Duration batchTimeout;

    private final Supplier<Duration> batchDelay;

    private final Function<List<C>, CompletionStage<Map<ChildKey, R>>> map;

    /** The children whose last command failed, and the sequence of the next one. */
    private final Map<ChildKey, BatchSequence> failed = new ConcurrentHashMap<>();

    private final BatchSequence regular = new BatchSequence();

    private final BatchSequence suspects = new BatchSequence();

    /**
     * Create an empty queue.
     * @param batchTimeout how long a batch without a response delays the next one
     * @param map executes commands, at most one per child, and returns the responses by
     * child
     */
    public StateQueue(Duration batchTimeout, Function<List<C>, CompletionStage<Map<ChildKey, R>>> map) {
        this(batchTimeout, () -> Duration.ZERO, map);
    }

    /**
     * Create an empty queue that may delay its batches.
     * @param batchDelay how long to collect further commands before sending a batch
     */
    public StateQueue(Duration batchTimeout, Supplier<Duration> batchDelay,
            Function<List<C>, CompletionStage<Map<ChildKey, R>>> map) {
        this.batchTimeout = batchTimeout;
        this.batchDelay = batchDelay;
        this.map = map;
    }

    /** Create a queue for a store that blocks until it has executed a batch. */
    static <C extends Command, R> StateQueue<C, R> blocking(Function<List<C>, Map<ChildKey, R>> store) {
        return blocking(() -> Duration.ZERO, store);
    }

    static <C extends Command, R> StateQueue<C, R> blocking(Supplier<Duration> batchDelay,
            Function<List<C>, Map<ChildKey, R>> store) {
        Executor threads = Threads.virtual("processhub-store")::start;
        // After a timeout, the JDK's timer sends the next batch, and lacks this loader.
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return new StateQueue<>(Duration.ofSeconds(1), batchDelay, (batch) -> CompletableFuture.supplyAsync(() -> {
            Thread.currentThread().setContextClassLoader(loader);
            return store.apply(batch);
        }, threads));
    }

    /** A request that can share a batch with the requests for other keys. */
    public interface Command {

        ChildKey key();

        /** Return the approximate serialized size in bytes. */
        default int size() {
            return 64;
        }

    }

    private record Call<C, R>(C command, CompletableFuture<@Nullable R> answer) {
    }

    /**
     * Queue a command. The result is the state after it, or {@code null} if there is
     * none.
     */
    public CompletableFuture<@Nullable R> send(C command) {
        Call<C, R> call = new Call<>(command, new CompletableFuture<>());
        Objects.requireNonNullElse(this.failed.remove(command.key()), this.regular).add(call);
        return call.answer();
    }

    private CompletionStage<?> send(Collection<Call<C, R>> calls) {
        return this.map.apply(calls.stream().map(Call::command).toList()).whenComplete((states, failure) -> {
            // Children that never write again would otherwise stay in the map.
            if (this.failed.size() >= MAX_FAILED) {
                this.failed.clear();
            }
            List<BatchSequence> parts = (failure == null || calls.size() == 1 || failure instanceof TimeoutException)
                    ? List.of(this.suspects) : Stream.generate(BatchSequence::new).limit(PARTS_AFTER_FAILURE).toList();
            int index = 0;
            for (Call<C, R> call : calls) {
                if (failure == null) {
                    call.answer().complete(states.get(call.command().key()));
                }
                else {
                    this.failed.put(call.command().key(), parts.get(index++ % parts.size()));
                    call.answer().completeExceptionally(failure);
                }
            }
        });
    }

    private final class BatchSequence {

        private final Queue<Call<C, R>> waiting = new ArrayDeque<>();

        private final AtomicInteger inFlight = new AtomicInteger();

        private volatile long lastDuration;

        private boolean busy;

        void add(Call<C, R> call) {
            synchronized (this.waiting) {
                this.waiting.add(call);
                if (this.busy) {
                    return;
                }
                this.busy = true;
            }
            sendNext();
        }

        private void sendNext() {
            Duration delay = delay();
            if (delay.isZero() || hasFullBatch()) {
                sendWaiting();
            }
            else {
                Scheduler.SHARED.delaying(delay, Threads.virtual("processhub-store")).execute(this::sendWaiting);
            }
        }

        /**
         * A busy child sends its next write just after a response. If that missed the
         * next batch, its calls would wait for up to four slow commits.
         */
        private Duration delay() {
            Duration requested = StateQueue.this.batchDelay.get();
            Duration slow = StateQueue.this.batchTimeout;
            return (requested.isZero() && this.lastDuration >= slow.toNanos()) ? slow.dividedBy(16) : requested;
        }

        private boolean hasFullBatch() {
            synchronized (this.waiting) {
                return this.waiting.size() >= MAX_COMMANDS.get()
                        || this.waiting.stream().mapToLong((call) -> call.command().size()).sum() >= MAX_BATCH_BYTES;
            }
        }

        private void sendWaiting() {
            Map<ChildKey, Call<C, R>> batch = next();
            if (!batch.isEmpty()) {
                CompletableFuture<Void> turn = new CompletableFuture<>();
                // A slow store needs larger batches, not more of them.
                long timeout = Math.max(StateQueue.this.batchTimeout.toNanos(), 2 * this.lastDuration)
                        * Math.min(this.inFlight.incrementAndGet(), 3);
                long begin = Time.nanos();
                turn.completeOnTimeout(null, timeout, TimeUnit.NANOSECONDS).thenRun(this::sendNext);
                send(batch.values()).whenComplete((_, failure) -> {
                    this.lastDuration = (failure == null) ? Time.nanos() - begin : 0;
                    this.inFlight.decrementAndGet();
                    turn.complete(null);
                });
            }
        }

        private Map<ChildKey, Call<C, R>> next() {
            Map<ChildKey, Call<C, R>> batch = new LinkedHashMap<>();
            int bytes = 0;
            synchronized (this.waiting) {
                Call<C, R> call = this.waiting.peek();
                while (call != null && bytes < MAX_BATCH_BYTES && batch.size() < MAX_COMMANDS.get()
                        && !batch.containsKey(call.command().key())) {
                    batch.put(call.command().key(), this.waiting.remove());
                    bytes += call.command().size();
                    call = this.waiting.peek();
                }
                this.busy = !batch.isEmpty();
            }
            return batch;
        }

    }

}
