package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

import io.processhub.ChildKey;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.CoalescingTasks;
import io.processhub.internal.support.time.Time;
import org.slf4j.Logger;

/**
 * Estimates the backlog of each receiver from its last count and the messages sent since.
 * Backlogs are counted in the background, and a sender waits for a count only if it would
 * otherwise be rejected. Thread-safe.
 */
final class BacklogLimit {

    private static final Logger log = EscapingLogger.of(BacklogLimit.class);

    private static final long COUNT_VALIDITY = Duration.ofSeconds(1).toNanos();

    private static final int MAX_RECEIVERS = 10_000;

    private final int limit;

    /** How many messages to one receiver justify a count. */
    private final int step;

    private final ToIntFunction<ChildKey> counter;

    private final SequencedMap<ChildKey, Estimate> estimates = new LinkedHashMap<>(16, 0.75f, true);

    private final CoalescingTasks<ChildKey> recounts = new CoalescingTasks<>("processhub-count", this::count, (receiver,
            failure) -> log.debug("Failed to count the messages of child {}; will retry.", receiver, failure));

    private final Map<ChildKey, CompletableFuture<Integer>> counts = new ConcurrentHashMap<>();

    private static final class Estimate {

        private long countedAt = Time.nanos() - COUNT_VALIDITY;

        private long counted;

        private long added;

    }

    BacklogLimit(int limit, ToIntFunction<ChildKey> counter) {
        this.limit = limit;
        this.step = Math.ceilDiv(limit, 100);
        this.counter = counter;
    }

    private Estimate estimate(ChildKey receiver) {
        if (this.estimates.size() > MAX_RECEIVERS) {
            this.estimates.pollFirstEntry();
        }
        return this.estimates.computeIfAbsent(receiver, (_) -> new Estimate());
    }

    /** Record one more message for a receiver, unless its backlog is full. */
    boolean admit(ChildKey receiver) {
        synchronized (this) {
            Estimate estimate = estimate(receiver);
            boolean outdated = Time.nanos() - estimate.countedAt >= COUNT_VALIDITY;
            if (estimate.counted + estimate.added < this.limit) {
                estimate.added++;
                if (outdated && estimate.counted + estimate.added >= this.step) {
                    estimate.countedAt = Time.nanos();
                    this.recounts.request(receiver);
                }
                return true;
            }
            if (!outdated && estimate.counted >= this.limit) {
                return false;
            }
        }
        return sharedCount(receiver) < this.limit && admit(receiver);
    }

    /** Record that a poll has found at least this many due messages. */
    synchronized void found(ChildKey receiver, long due) {
        if (due >= this.step) {
            Estimate estimate = estimate(receiver);
            estimate.added = Math.max(estimate.added, due - estimate.counted);
        }
    }

    /** The senders to a full receiver would otherwise queue for the database. */
    private int sharedCount(ChildKey receiver) {
        CompletableFuture<Integer> own = new CompletableFuture<>();
        CompletableFuture<Integer> running = this.counts.putIfAbsent(receiver, own);
        if (running != null) {
            try {
                return running.join();
            }
            catch (CompletionException ex) {
                throw (ex.getCause() instanceof RuntimeException failure) ? failure : ex;
            }
        }
        try {
            int due = count(receiver);
            this.counts.remove(receiver);
            own.complete(due);
            return due;
        }
        catch (RuntimeException | Error ex) {
            this.counts.remove(receiver);
            own.completeExceptionally(ex);
            throw ex;
        }
    }

    private int count(ChildKey receiver) {
        long before;
        synchronized (this) {
            before = estimate(receiver).added;
        }
        int due = this.counter.applyAsInt(receiver);
        synchronized (this) {
            Estimate estimate = estimate(receiver);
            estimate.countedAt = Time.nanos();
            estimate.counted = due;
            estimate.added = Math.max(0, estimate.added - before);
        }
        return due;
    }

}
