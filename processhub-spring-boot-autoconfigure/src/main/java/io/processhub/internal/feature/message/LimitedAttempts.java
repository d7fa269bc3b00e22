package io.processhub.internal.feature.message;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.core.protocol.LimitMessage.TurnState;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.MessageAttempt;
import io.processhub.internal.feature.message.limit.Flow;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.feature.message.limit.TurnExecutor;
import io.processhub.internal.feature.message.limit.TurnPermits;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.size.Size;

/** Finds and attempts the one message of each limited turn. Thread-safe. */
final class LimitedAttempts implements TurnExecutor {

    /** Polling finds the messages of any further receivers. */
    private static final Size MAX_PASSED_OVER = Size.of("LimitedAttempts.MAX_PASSED_OVER", 20_000);

    /**
     * The receivers whose messages could not begin, so that their lanes' cursors have
     * passed them.
     */
    private final Set<ChildKey> passedOver = ConcurrentHashMap.newKeySet();

    private final Receivers receivers;

    private final Inboxes inboxes;

    private final MessageAttempts attempts;

    private final ReceiverActivity activity;

    private final MessageLimits limits;

    private final ReceiverQueue queue;

    LimitedAttempts(Receivers receivers, Inboxes inboxes, MessageAttempts attempts, ReceiverActivity activity,
            MessageLimits limits, ReceiverQueue queue) {
        this.receivers = receivers;
        this.inboxes = inboxes;
        this.attempts = attempts;
        this.activity = activity;
        this.limits = limits;
        this.queue = queue;
    }

    @Override
    public TurnState execute(ChildKey receiver, Lane lane, TurnPermits permits) {
        if (!this.activity.beginTurn(receiver)) {
            return TurnState.LATER;
        }
        try {
            return this.inboxes.erasures().during(receiver, () -> attempt(receiver, lane, permits));
        }
        catch (RuntimeException | Error ex) {
            this.attempts.report(receiver, ex);
            return TurnState.LATER;
        }
        finally {
            this.activity.endTurn(receiver);
        }
    }

    private TurnState attempt(ChildKey receiver, Lane lane, TurnPermits permits) {
        String type = this.receivers.locator().typeOf(receiver);
        Limit limit = this.limits.of(type);
        if (limit == null || !this.receivers.isLocal(receiver) || this.inboxes.pauses().holds(new Flow(type, lane))) {
            return TurnState.LATER;
        }
        if (this.receivers.locator().hasUndefinedType(receiver)
                || !EntityKeys.isEntity(receiver) && this.receivers.host().activeMailbox(receiver) == null) {
            // An ordinary turn records the cause, or waits for the child.
            this.queue.addToBacklog(receiver);
            return TurnState.EMPTY;
        }
        Inboxes.Page page = this.inboxes.nextIn(receiver, lane);
        if (page.messages().isEmpty()) {
            if (this.passedOver.size() >= MAX_PASSED_OVER.get()) {
                this.passedOver.clear();
            }
            this.passedOver.add(receiver);
            return TurnState.EMPTY;
        }
        StoredMessage message = page.messages().getFirst();
        String group = MessageEncoder.groupKeyOf(message);
        if (!permits.acquire(limit, group)) {
            return TurnState.LATER;
        }
        this.activity.admit(message);
        ChildMailbox mailbox = this.receivers.open(receiver);
        if (mailbox == null && !this.receivers.isLocal(receiver)) {
            // The receiver has moved to another member meanwhile.
            offerAgain(receiver, type, List.of(lane));
            return TurnState.EMPTY;
        }
        if (mailbox == null) {
            this.queue.addToBacklog(receiver);
            return TurnState.LATER;
        }
        permits.queued();
        MessageAttempts.Attempted result = this.attempts.execute(mailbox, message, page.readAt(),
                new PermittedTurn(this.inboxes, receiver, lane, group, this.limits.reservesFor(type, lane), permits));
        if (result.outcome().verdict() == MessageAttempt.Verdict.INTERRUPTED) {
            return TurnState.LATER;
        }
        if (this.attempts.settle(result.message(), result.outcome()) && this.passedOver.remove(receiver)) {
            offerAgain(receiver, type, this.inboxes.store().lanesOf(receiver, this.inboxes.now()));
        }
        return page.more() ? TurnState.MORE : TurnState.DONE;
    }

    private void offerAgain(ChildKey receiver, String type, List<Lane> lanes) {
        lanes.forEach((lane) -> this.limits.hint(new LimitMessage.Hint(type, lane.value(), 0, receiver)));
    }

    private static final class PermittedTurn implements Turn {

        private final Inboxes inboxes;

        private final ChildKey receiver;

        private final Lane lane;

        private final String group;

        private final boolean urgent;

        private final TurnPermits permits;

        PermittedTurn(Inboxes inboxes, ChildKey receiver, Lane lane, String group, boolean urgent,
                TurnPermits permits) {
            this.inboxes = inboxes;
            this.receiver = receiver;
            this.lane = lane;
            this.group = group;
            this.urgent = urgent;
            this.permits = permits;
        }

        @Override
        public boolean urgent() {
            return this.urgent;
        }

        @Override
        public List<StoredMessage> substitutes() {
            return this.inboxes.nextIn(this.receiver, this.lane)
                .messages()
                .stream()
                .filter((message) -> MessageEncoder.groupKeyOf(message).equals(this.group))
                .toList();
        }

        @Override
        public void awaitReceiver(ChildMailbox mailbox, CompletableFuture<?> outcome) {
            this.permits.awaitReceiver(mailbox, outcome);
        }

        @Override
        public boolean arrived() {
            return this.permits.arrived();
        }

        @Override
        public void started() {
            this.permits.started();
        }

    }

}
