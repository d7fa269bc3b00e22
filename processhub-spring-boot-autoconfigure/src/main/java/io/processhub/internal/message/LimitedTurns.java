package io.processhub.internal.message;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.mailbox.MessageAttempt;
import io.processhub.internal.protocol.Allowance;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.LimitMessage;
import io.processhub.internal.protocol.LimitMessage.Limit;
import io.processhub.internal.protocol.LimitMessage.TurnState;
import io.processhub.internal.runtime.Job;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.Lane;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.time.Time;

/**
 * Executes the turns that a {@link LimitDispatcher} offers to this member's receivers,
 * one message each. This member takes the permits itself, so the limits also hold while
 * the dispatcher changes. Thread-safe; never blocks.
 */
final class LimitedTurns {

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

    /** Polling finds the messages of any further receivers. */
    private static final Size MAX_PASSED_OVER = Size.of("LimitedTurns.MAX_PASSED_OVER", 20_000);

    private final MessageDelivery delivery;

    private final Members members;

    private final Receivers receivers;

    private final Permits permits;

    private final Map<ChildKey, LimitedTurn> turns = new HashMap<>();

    /**
     * The receivers whose messages could not begin, so that their lanes' cursors have
     * passed them.
     */
    private final Set<ChildKey> passedOver = ConcurrentHashMap.newKeySet();

    /**
     * The grace periods of the receivers whose messages found no permit at the front of
     * the mailbox. Each outlasts that wait, so that a full limit starves no busy
     * receiver.
     */
    private final Map<ChildKey, Duration> graces = new ConcurrentHashMap<>();

    private final Job job = Job.onDemand(Duration.ofSeconds(1), "report the running limited messages",
            this::repeatReports);

    LimitedTurns(MessageDelivery delivery, Members members, Receivers receivers, Permits permits) {
        this.delivery = delivery;
        this.members = members;
        this.receivers = receivers;
        this.permits = permits;
    }

    Job job() {
        return this.job;
    }

    void close() {
        this.permits.close();
    }

    /**
     * Begin a turn. If the receiver has one already, report that one to the new
     * dispatcher.
     */
    void receive(LimitMessage.TurnOffer offer) {
        boolean overloaded = this.members.view().isLeaving()
                || this.members.connections().isShareExhausted(this.receivers.locator().typeOf(offer.receiver()));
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

    private final class LimitedTurn implements Turn {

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
            Set<ChildKey> executing = LimitedTurns.this.delivery.executing();
            if (!executing.add(this.receiver)) {
                change(TurnState.LATER);
                return;
            }
            TurnState result = TurnState.LATER;
            try {
                result = attempt(LimitedTurns.this.delivery, LimitedTurns.this.receivers);
            }
            catch (RuntimeException | Error ex) {
                LimitedTurns.this.delivery.attempts().report(this.receiver, ex);
            }
            finally {
                executing.remove(this.receiver);
                this.held.forEach(Permits.Permit::close);
                change(result);
            }
        }

        private TurnState attempt(MessageDelivery delivery, Receivers receivers) {
            String type = receivers.locator().typeOf(this.receiver);
            Limit limit = delivery.limits().of(type);
            if (limit == null || !receivers.isLocal(this.receiver)
                    || delivery.pauses().holds(new Flow(type, this.lane))) {
                return TurnState.LATER;
            }
            if (receivers.locator().hasUndefinedType(this.receiver)
                    || !EntityKeys.isEntity(this.receiver) && receivers.host().activeMailbox(this.receiver) == null) {
                // An ordinary turn records the cause, or waits for the child.
                delivery.queue().addToBacklog(this.receiver);
                return TurnState.EMPTY;
            }
            Inboxes.Page page = delivery.inboxes().nextIn(this.receiver, this.lane);
            Set<ChildKey> passed = LimitedTurns.this.passedOver;
            if (page.messages().isEmpty()) {
                if (passed.size() >= MAX_PASSED_OVER.get()) {
                    passed.clear();
                }
                passed.add(this.receiver);
                return TurnState.EMPTY;
            }
            StoredMessage message = page.messages().getFirst();
            this.group = MessageEncoder.groupKeyOf(message);
            if (!acquire(limit, MAX_WAIT)) {
                return TurnState.LATER;
            }
            change(TurnState.RUNNING);
            ChildMailbox mailbox = receivers.open(this.receiver);
            if (mailbox == null && !receivers.isLocal(this.receiver)) {
                // Without ranges, the entity may have been activated on another member.
                offerAgain(type, List.of(this.lane));
                return TurnState.EMPTY;
            }
            if (mailbox == null) {
                delivery.queue().addToBacklog(this.receiver);
                return TurnState.LATER;
            }
            this.queuedAt = Time.nanos();
            MessageAttempts.Attempted result = delivery.attempts().execute(mailbox, message, page.readAt(), this);
            if (result.outcome().verdict() == MessageAttempt.Verdict.INTERRUPTED) {
                return TurnState.LATER;
            }
            if (delivery.attempts().settle(result.message(), result.outcome()) && passed.remove(this.receiver)) {
                offerAgain(type, delivery.inboxes().store().lanesOf(this.receiver, delivery.now()));
            }
            return page.more() ? TurnState.MORE : TurnState.DONE;
        }

        private void offerAgain(String type, List<Lane> lanes) {
            lanes.forEach((each) -> LimitedTurns.this.delivery.limits()
                .hint(new LimitMessage.Hint(type, each.value(), 0, this.receiver)));
        }

        private boolean acquire(Limit limit, Duration timeout) {
            long deadline = Time.after(timeout);
            return (this.group.isEmpty() || !limit.perGroup().isLimited()
                    || acquire(limit, this.group, limit.perGroup(), deadline))
                    && acquire(limit, "", limit.total(), deadline);
        }

        private boolean acquire(Limit limit, String groupKey, Allowance allowance, long deadline) {
            Permits permits = LimitedTurns.this.permits;
            // A suspended turn resumes on the receiver's thread, and so holds up its
            // calls.
            Permits.Permit permit = this.suspended ? permits.tryAcquire(limit.name(), groupKey, allowance, deadline)
                    : permits.acquire(limit.name(), groupKey, allowance, deadline);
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
            Limit limit = LimitedTurns.this.delivery.limits().of(LimitedTurns.this.delivery.typeOf(this.receiver));
            if (limit == null || acquire(limit, MAX_RESUME_WAIT)) {
                return true;
            }
            if (LimitedTurns.this.graces.size() >= MAX_PASSED_OVER.normal()) {
                LimitedTurns.this.graces.clear();
            }
            LimitedTurns.this.graces.put(this.receiver, Time.since(this.queuedAt).multipliedBy(2));
            return false;
        }

        @Override
        public List<StoredMessage> substitutes() {
            return LimitedTurns.this.delivery.inboxes()
                .nextIn(this.receiver, this.lane)
                .messages()
                .stream()
                .filter((message) -> MessageEncoder.groupKeyOf(message).equals(this.group))
                .toList();
        }

        @Override
        public void started() {
            this.held.forEach(Permits.Permit::start);
        }

    }

}
