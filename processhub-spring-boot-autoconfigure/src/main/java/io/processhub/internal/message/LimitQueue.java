package io.processhub.internal.message;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

import io.processhub.ChildKey;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.logging.LogThrottle;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.ReceiverSettings;
import io.processhub.internal.time.Time;
import org.slf4j.Logger;

/**
 * Gives this member's receivers behind one limit their turns, one message each and in the
 * order of their arrival. A waiting receiver occupies no thread, mailbox or connection.
 * The queue is bounded, because polling finds again what it drops. Thread-safe; never
 * blocks.
 */
final class LimitQueue {

    private static final Logger log = EscapingLogger.of(LimitQueue.class);

    private static final int MAX_WAITING = 20_000;

    /** The shortest interval at which a waiting member reads the table. */
    private static final long POLL_INTERVAL = Duration.ofMillis(10).toNanos();

    /**
     * The interval at which a member that has permits checks that the table lists them.
     */
    private static final long CHECK_INTERVAL = Duration.ofMillis(500).toNanos();

    private final String name;

    private final List<String> types;

    private final LimitShare share;

    private final MessageLimits.Members members;

    private final BiPredicate<ChildKey, Turn> turn;

    private final SequencedSet<ChildKey> waiting = new LinkedHashSet<>();

    /** Whether each receiver has been added again during its turn. */
    private final Map<ChildKey, Boolean> running = new HashMap<>();

    private final Semaphore changes = new Semaphore(0);

    private final LogThrottle warnings = new LogThrottle(log);

    private boolean exchanging;

    private volatile boolean closed;

    /**
     * Create a queue, given the work of one turn, which returns whether more messages may
     * be due.
     */
    LimitQueue(ReceiverSettings limit, MessageLimits.Members members, BiPredicate<ChildKey, Turn> turn) {
        this.name = limit.name();
        this.types = limit.types();
        this.share = new LimitShare(members.self().value(), limit);
        this.members = members;
        this.turn = turn;
    }

    synchronized void add(ChildKey receiver) {
        if (this.running.replace(receiver, true) == null && this.waiting.size() < MAX_WAITING
                && this.waiting.add(receiver) && this.waiting.size() == 1) {
            this.changes.release();
            if (!this.exchanging) {
                this.exchanging = true;
                Threads.virtual("processhub-limit").start(this::exchangeUntilIdle);
            }
        }
    }

    synchronized boolean isWaiting(ChildKey receiver) {
        return this.waiting.contains(receiver);
    }

    void close() {
        this.closed = true;
    }

    private void exchangeUntilIdle() {
        try {
            for (long pause = 0; pause >= 0 && !this.closed; pause = exchangeOrReport()) {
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
            if (!this.closed) {
                this.warnings.warn("", "Failed to update the message limit '{}' in the cluster; its messages wait: {}",
                        this.name, FailureText.withRoot(ex));
            }
            return CHECK_INTERVAL;
        }
    }

    /**
     * Publish this member's usage and begin the turns that the limit allows.
     * @return the nanoseconds until the next exchange, or -1 if none is needed
     */
    private long exchange() {
        String key = "limit/" + this.name;
        String stored = this.members.texts().get(key);
        Set<String> present = this.members.present();
        boolean exhausted = this.types.stream().anyMatch(this.members.connections()::isShareExhausted);
        LimitShare.Proposal proposal;
        synchronized (this) {
            if (this.members.leaving().getAsBoolean()) {
                this.waiting.clear();
            }
            proposal = this.share.propose(LimitShare.decode(stored), exhausted ? 0 : this.waiting.size(), present,
                    Time.nanos());
        }
        String next = LimitShare.encode(proposal.table());
        if ((!next.equals(stored) || proposal.permits() > 0) && !this.members.texts().replace(key, stored, next)) {
            return 0;
        }
        return begin(proposal);
    }

    private synchronized long begin(LimitShare.Proposal proposal) {
        for (int i = 0; i < proposal.permits(); i++) {
            ChildKey receiver = this.waiting.removeFirst();
            this.running.put(receiver, false);
            LimitedTurn permitted = new LimitedTurn(this.share.take());
            Threads.virtual("processhub-inbox").start(() -> run(receiver, permitted));
        }
        LimitShare.Usage own = proposal.table().get(this.members.self().value());
        if (own == null && this.waiting.isEmpty()) {
            this.exchanging = false;
            return -1;
        }
        return (own != null && own.recent() == 0 && this.waiting.isEmpty()) ? CHECK_INTERVAL
                : ThreadLocalRandom.current().nextLong(POLL_INTERVAL, 2 * POLL_INTERVAL);
    }

    private void run(ChildKey receiver, LimitedTurn permitted) {
        boolean more = false;
        try {
            more = this.turn.test(receiver, permitted);
        }
        finally {
            end(receiver, permitted, more);
        }
    }

    private synchronized void end(ChildKey receiver, LimitedTurn permitted, boolean more) {
        if (Boolean.TRUE.equals(this.running.remove(receiver)) || more) {
            add(receiver);
        }
        permitted.release();
    }

    private final class LimitedTurn implements Turn {

        private final LimitShare.Permit permit;

        LimitedTurn(LimitShare.Permit permit) {
            this.permit = permit;
        }

        @Override
        public boolean isPermitted() {
            return true;
        }

        @Override
        public boolean mayContinue() {
            return false;
        }

        @Override
        public void started() {
            synchronized (LimitQueue.this) {
                LimitQueue.this.share.start(this.permit, Time.nanos());
            }
        }

        @Override
        public void release() {
            synchronized (LimitQueue.this) {
                LimitQueue.this.share.end(this.permit, Time.nanos());
            }
            LimitQueue.this.changes.release();
        }

    }

}
