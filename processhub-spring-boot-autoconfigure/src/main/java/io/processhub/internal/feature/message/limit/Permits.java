package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import io.processhub.HubMessage.Priority;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes and returns this member's permits of the cluster-wide limits. Each limit, and
 * each group of a limit, has a table in the {@link SharedTexts}, which a thread updates
 * as {@link LimitShare} decides, for as long as this member is listed in it. Thread-safe.
 */
public final class Permits {

    private static final Logger log = EscapingLogger.of(Permits.class);

    /** The shortest interval at which a waiting member reads the table. */
    private static final long POLL_INTERVAL = Duration.ofMillis(10).toNanos();

    /**
     * The interval at which a member that has permits checks that the table lists them.
     */
    private static final long CHECK_INTERVAL = Duration.ofMillis(500).toNanos();

    /**
     * Up to this many tables are remembered while idle, with the usual duration of their
     * messages.
     */
    private static final Size MAX_IDLE = Size.of("Permits.MAX_IDLE", 100);

    private final Members members;

    private final SharedTexts texts;

    private final Map<String, Table> tables = new HashMap<>();

    private final LogThrottle warnings = new LogThrottle(log);

    private volatile boolean closed;

    public Permits(Members members, SharedTexts texts) {
        this.members = members;
        this.texts = texts;
    }

    /**
     * Wait for a permit, and return {@code null} if the table shows none after a
     * deadline. A slow exchange is awaited, because the next one would be just as slow.
     * @param group the scope of a {@link Quota}
     */
    @Nullable Permit acquire(String limit, String group, Allowance allowance, long deadline) {
        return request(limit, group, allowance, deadline).join();
    }

    /** Like {@link #acquire}, but give up at the deadline even during an exchange. */
    @Nullable Permit tryAcquire(String limit, String group, Allowance allowance, long deadline) {
        return request(limit, group, allowance, deadline)
            .completeOnTimeout(null, deadline - Time.nanos(), TimeUnit.NANOSECONDS)
            .join();
    }

    private synchronized CompletableFuture<@Nullable Permit> request(String limit, String group, Allowance allowance,
            long deadline) {
        CompletableFuture<@Nullable Permit> result = new CompletableFuture<>();
        if (this.closed) {
            result.complete(null);
            return result;
        }
        Table table = this.tables.computeIfAbsent(keyOf(limit, group), (key) -> new Table(key, limit, allowance));
        table.share.setAllowance(allowance);
        table.waiting.add(new Request(result, deadline, table.exchanges));
        table.changed();
        return result;
    }

    private static String keyOf(String limit, String group) {
        return group.isEmpty() ? "limit/" + limit : "group/" + group + "/" + limit;
    }

    /**
     * Return whether the places that a message needs are taken, or a rate is pacing its
     * predecessors. This method blocks.
     * @param known the results for the tables that have been read already
     */
    public boolean isOccupied(Limit limit, String groupKey, Priority priority, Map<String, Boolean> known) {
        return Quota.of(limit, groupKey, priority)
            .reversed()
            .stream()
            .anyMatch((quota) -> quota.allowance().isLimited() && known
                .computeIfAbsent(keyOf(limit.name(), quota.scope()), (key) -> isOccupied(key, quota.allowance())));
    }

    private boolean isOccupied(String key, Allowance allowance) {
        Collection<LimitShare.Usage> usages = LimitShare.decode(this.texts.get(key)).values();
        int places = allowance.maxConcurrent();
        return (places > 0 && usages.stream().mapToInt(LimitShare.Usage::running).sum() >= places)
                || usages.stream().anyMatch((usage) -> usage.recent() > 0);
    }

    synchronized void close() {
        this.closed = true;
        this.tables.values().forEach((table) -> table.reject((_) -> true));
    }

    /**
     * A thread that waits for a permit.
     *
     * @param exchanges how many exchanges had begun before this request
     */
    private record Request(CompletableFuture<@Nullable Permit> result, long deadline, long exchanges) {
    }

    /** The right to attempt one message. */
    final class Permit implements AutoCloseable {

        private final Table table;

        private final LimitShare.Slot taken;

        private Permit(Table table) {
            this.table = table;
            this.taken = table.share.take();
        }

        /** Record that the method begins. */
        void start() {
            synchronized (Permits.this) {
                this.table.share.start(this.taken, Time.nanos());
            }
        }

        @Override
        public void close() {
            synchronized (Permits.this) {
                this.table.share.end(this.taken, Time.nanos());
                this.table.changed();
            }
        }

    }

    /** This member's part in one table. Guarded by the enclosing instance. */
    private final class Table {

        private final String key;

        private final String limit;

        private final LimitShare share;

        /** Used only by the exchanging thread, without the lock. */
        private final TableContention contention;

        private final Deque<Request> waiting = new ArrayDeque<>();

        private final Semaphore changes = new Semaphore(0);

        private boolean exchanging;

        private long exchanges;

        Table(String key, String limit, Allowance allowance) {
            this.key = key;
            this.limit = limit;
            this.share = new LimitShare(Permits.this.members.self().value(), allowance);
            this.contention = new TableContention(Permits.this.texts, key, Permits.this.members);
        }

        void changed() {
            this.changes.release();
            if (!this.exchanging) {
                Threads.virtual("processhub-limit").start(this::exchangeUntilIdle);
                this.exchanging = true;
            }
        }

        private void exchangeUntilIdle() {
            try {
                for (long pause = 0; pause >= 0 && !Permits.this.closed; pause = exchangeOrReport()) {
                    if (this.changes.tryAcquire(pause, TimeUnit.NANOSECONDS)) {
                        this.changes.drainPermits();
                    }
                }
            }
            catch (InterruptedException ex) {
                // Not expected: the hub never interrupts this thread.
                Thread.currentThread().interrupt();
            }
        }

        private long exchangeOrReport() {
            try {
                return exchange();
            }
            catch (RuntimeException | Error ex) {
                if (!Permits.this.closed && !Permits.this.members.view().isLeaving()) {
                    Permits.this.warnings.warn(this.limit,
                            "Failed to update the message limit '{}' in the cluster; its messages wait: {}", this.limit,
                            FailureText.withRoot(ex));
                }
                synchronized (Permits.this) {
                    reject((request) -> Time.hasPassed(request.deadline()));
                }
                return CHECK_INTERVAL;
            }
        }

        /**
         * Publish this member's usage, and grant the permits that the limit allows.
         * @return the nanoseconds until the next exchange, or -1 if none is needed
         */
        private long exchange() {
            this.contention.giveWay();
            SharedTexts texts = Permits.this.texts;
            String stored = texts.get(this.key);
            boolean allKnown = Permits.this.members.view().knowsAllNodes();
            Set<String> present = Permits.this.members.present();
            LimitShare.Proposal proposal;
            synchronized (Permits.this) {
                this.exchanges++;
                this.waiting.removeIf((request) -> request.result().isDone());
                proposal = this.share.propose(LimitShare.decode(stored), this.waiting.size(), present, allKnown,
                        Time.nanos());
            }
            String next = LimitShare.encode(proposal.table());
            boolean writes = !next.equals(Objects.toString(stored, "")) || proposal.permits() > 0;
            if (writes && !texts.replace(this.key, stored, next)) {
                this.contention.conflicted();
                return 0;
            }
            this.contention.succeeded(writes);
            synchronized (Permits.this) {
                return grant(proposal);
            }
        }

        private void reject(Predicate<Request> condition) {
            this.waiting.removeIf((request) -> condition.test(request) && request.result().complete(null));
        }

        private long grant(LimitShare.Proposal proposal) {
            for (int i = 0; i < proposal.permits(); i++) {
                Permit permit = new Permit(this);
                Request request = this.waiting.poll();
                if (request == null || !request.result().complete(permit)) {
                    permit.close();
                }
            }
            reject((request) -> request.exchanges() < this.exchanges && Time.hasPassed(request.deadline()));
            if (!this.waiting.isEmpty()) {
                return ThreadLocalRandom.current().nextLong(POLL_INTERVAL, 2 * POLL_INTERVAL);
            }
            if (proposal.table().containsKey(Permits.this.members.self().value()) || this.share.awaitsRemoval()) {
                return Math.clamp(this.share.untilNextReturn(Time.nanos()), POLL_INTERVAL / 2, CHECK_INTERVAL);
            }
            this.exchanging = false;
            if (Permits.this.tables.size() > MAX_IDLE.get()) {
                Permits.this.tables.remove(this.key);
            }
            return -1;
        }

    }

}
