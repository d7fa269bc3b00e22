package io.processhub.internal.cluster.transport;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

import io.processhub.internal.support.thread.Scheduler;

/**
 * Numbers one kind of request to other members, and matches their responses. A result
 * fails with a {@link java.util.concurrent.TimeoutException} if none arrives in time.
 * Thread-safe; never blocks.
 *
 * @param <R> the type of the responses
 */
public final class RequestCorrelator<R> {

    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(1);

    /** A response to an earlier run of this member must not match. */
    private final AtomicLong numbers = new AtomicLong(ThreadLocalRandom.current().nextLong());

    private final Map<Long, CompletableFuture<R>> pending = new ConcurrentHashMap<>();

    /**
     * Send a request once.
     * @param sender sends it under the given number, or throws to fail the result
     */
    public CompletableFuture<R> send(Duration timeout, LongConsumer sender) {
        return open(timeout, sender, false);
    }

    /** Send a request every second, until its result is complete or canceled. */
    public CompletableFuture<R> repeat(Duration timeout, LongConsumer sender) {
        return open(timeout, sender, true);
    }

    private CompletableFuture<R> open(Duration timeout, LongConsumer sender, boolean repeats) {
        long number = this.numbers.incrementAndGet();
        CompletableFuture<R> response = new CompletableFuture<R>().orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        this.pending.put(number, response);
        var _ = response.whenComplete((_, _) -> this.pending.remove(number));
        transmit(number, sender, repeats);
        return response;
    }

    private void transmit(long number, LongConsumer sender, boolean repeats) {
        CompletableFuture<R> response = this.pending.get(number);
        if (response == null) {
            return;
        }
        try {
            sender.accept(number);
            if (repeats) {
                Scheduler.SHARED.after(RESEND_INTERVAL, () -> transmit(number, sender, true));
            }
        }
        catch (RuntimeException ex) {
            response.completeExceptionally(ex);
        }
    }

    /** Complete a request, unless it has ended. */
    public void receive(long number, R response) {
        CompletableFuture<R> waiting = this.pending.get(number);
        if (waiting != null) {
            waiting.complete(response);
        }
    }

}
