package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.core.protocol.LimitMessage.TurnState;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;

/**
 * Executes the turns that a {@link LimitDispatcher} offers to this member's receivers,
 * one message each. This member takes the permits itself, so the limits also hold while
 * the dispatcher changes. Thread-safe; never blocks.
 */
public final class LimitedTurns {

    /** After this time without a permit, the dispatcher decides again who is next. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    /**
     * How long a turn first keeps its permits while its receiver starts no call. The
     * message then keeps only its place in the mailbox, and takes new permits when it
     * gets there.
     */
    private static final Duration FIRST_GRACE = Duration.ofMillis(500);

    /** How long a message holds up its receiver's calls for those permits. */
    private static final Duration MAX_RESUME_WAIT = Duration.ofMillis(50);

    private static final int MAX_GRACES = 20_000;

    private final MessageLimits limits;

    private final TurnExecutor executor;

    private final Members members;

    private final Lanes lanes;

    private final Permits permits;

    private final Map<ChildKey, LimitedTurn> turns = new HashMap<>();

    /**
     * The grace periods of the receivers whose messages found no permit at the front of
     * the mailbox. Each outlasts that wait, so that a full limit starves no busy
     * receiver.
     */
    private final Map<ChildKey, Duration> graces = new ConcurrentHashMap<>();

    private final Job job = Job.onDemand(Duration.ofSeconds(1), "report the running limited messages",
            this::repeatReports);

    public LimitedTurns(MessageLimits limits, TurnExecutor executor, Members members, Lanes lanes, Permits permits) {
        this.limits = limits;
        this.executor = executor;
        this.members = members;
        this.lanes = lanes;
        this.permits = permits;
    }

    public Job job() {
        return this.job;
    }

    public void close() {
        this.permits.close();
    }

    /**
     * Begin a turn. If the receiver has one already, report that one to the new
     * dispatcher.
     */
    public void receive(LimitMessage.TurnOffer offer) {
        String type = this.lanes.typeOf(offer.receiver());
        boolean urgent = this.limits.reservesFor(type, Lane.parse(offer.lane()));
        boolean overloaded = this.members.view().isLeaving()
                || this.members.connections().isShareExhausted(type, urgent);
        synchronized (this) {
            LimitedTurn known = this.turns.get(offer.receiver());
            if (known != null) {
                known.offer = offer;
                known.taken = true;
                known.report();
                return;
            }
            LimitedTurn turn = new LimitedTurn(offer);
            if (overloaded) {
                turn.change(TurnState.OVERLOADED);
                return;
            }
            Threads.virtual("processhub-inbox").start(turn::run);
            this.turns.put(offer.receiver(), turn);
            turn.report();
        }
        this.job.wake();
    }

    private synchronized boolean repeatReports() {
        this.turns.values().forEach(LimitedTurn::report);
        return !this.turns.isEmpty();
    }

    private final class LimitedTurn implements TurnPermits {

        private final ChildKey receiver;

        private final Lane lane;

        private final List<Permits.Permit> held = new CopyOnWriteArrayList<>();

        private LimitMessage.TurnOffer offer;

        /** Whether another offer has taken over this turn, and so has not been served. */
        private boolean taken;

        private TurnState state = TurnState.WAITING;

        private String group = "";

        private long queuedAt;

        private boolean arrived;

        /**
         * Whether the turn has ended for the dispatcher, while its message still waits.
         */
        private volatile boolean suspended;

        LimitedTurn(LimitMessage.TurnOffer offer) {
            this.offer = offer;
            this.receiver = offer.receiver();
            this.lane = Lane.parse(offer.lane());
        }

        void report() {
            LimitedTurns.this.members.cluster()
                .send(this.offer.replyTo(),
                        new LimitMessage.TurnReport(LimitedTurns.this.members.self(), this.offer.turn(), this.state));
        }

        private void change(TurnState next) {
            synchronized (LimitedTurns.this) {
                if (this.suspended) {
                    return;
                }
                this.state = (this.taken && (next == TurnState.DONE || next == TurnState.EMPTY)) ? TurnState.MORE
                        : next;
                if (next.hasEnded()) {
                    LimitedTurns.this.turns.remove(this.receiver);
                }
                report();
            }
        }

        void run() {
            TurnState result = TurnState.LATER;
            try {
                result = LimitedTurns.this.executor.execute(this.receiver, this.lane, this);
            }
            finally {
                this.held.forEach(Permits.Permit::close);
                change(result);
            }
        }

        @Override
        public boolean acquire(Limit limit, String groupKey) {
            this.group = groupKey;
            boolean granted = acquireAll(limit, MAX_WAIT);
            if (granted) {
                change(TurnState.RUNNING);
            }
            return granted;
        }

        @Override
        public void queued() {
            this.queuedAt = Time.nanos();
        }

        private boolean acquireAll(Limit limit, Duration timeout) {
            long deadline = Time.after(timeout);
            for (Quota quota : Quota.of(limit, this.group, this.lane.priority())) {
                if (!acquireOne(limit, quota.scope(), quota.allowance(), deadline)) {
                    return false;
                }
            }
            return true;
        }

        private boolean acquireOne(Limit limit, String scope, Allowance allowance, long deadline) {
            Permits permits = LimitedTurns.this.permits;
            // A suspended turn resumes on the receiver's thread, and so holds up its
            // calls.
            Permits.Permit permit = this.suspended ? permits.tryAcquire(limit.name(), scope, allowance, deadline)
                    : permits.acquire(limit.name(), scope, allowance, deadline);
            return permit != null && this.held.add(permit);
        }

        @Override
        public void awaitReceiver(ChildMailbox mailbox, CompletableFuture<?> outcome) {
            Duration grace = Objects.requireNonNullElse(LimitedTurns.this.graces.remove(this.receiver), FIRST_GRACE);
            while (!outcome.isDone()) {
                int started = mailbox.startedCalls();
                outcome.thenApply((_) -> true).completeOnTimeout(false, grace.toNanos(), TimeUnit.NANOSECONDS).join();
                if (!outcome.isDone() && mailbox.startedCalls() == started) {
                    suspend();
                    return;
                }
            }
        }

        private synchronized void suspend() {
            if (!this.arrived) {
                this.held.forEach(Permits.Permit::close);
                this.held.clear();
                change(TurnState.LATER);
                this.suspended = true;
            }
        }

        @Override
        public boolean arrived() {
            synchronized (this) {
                boolean first = !this.arrived;
                this.arrived = true;
                if (!first || !this.suspended) {
                    return true;
                }
            }
            Limit limit = LimitedTurns.this.limits.of(LimitedTurns.this.lanes.typeOf(this.receiver));
            if (limit == null || acquireAll(limit, MAX_RESUME_WAIT)) {
                return true;
            }
            if (LimitedTurns.this.graces.size() >= MAX_GRACES) {
                LimitedTurns.this.graces.clear();
            }
            LimitedTurns.this.graces.put(this.receiver, Time.since(this.queuedAt).multipliedBy(2));
            return false;
        }

        @Override
        public void started() {
            this.held.forEach(Permits.Permit::start);
        }

    }

}
