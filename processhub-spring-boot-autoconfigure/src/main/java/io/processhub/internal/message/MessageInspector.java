package io.processhub.internal.message;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MessagePause;
import io.processhub.internal.message.MessageWait.ReceiverState;
import io.processhub.internal.message.limit.Flow;
import io.processhub.internal.message.limit.MessageLimits;
import io.processhub.internal.message.limit.Permits;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.LimitMessage.BusyReceiver;
import io.processhub.internal.protocol.LimitMessage.Limit;
import io.processhub.internal.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts from which {@link MessageWait} decides. Methods block. Thread-safe.
 */
public final class MessageInspector {

    /**
     * How many of a receiver's first messages are searched for one that is in the way.
     */
    private static final int FRONT = 20;

    private final Receivers receivers;

    private final Inboxes inboxes;

    private final MessageLimits limits;

    private final Permits permits;

    private final ReceiverActivity activity;

    MessageInspector(Receivers receivers, Inboxes inboxes, MessageLimits limits, Permits permits,
            ReceiverActivity activity) {
        this.receivers = receivers;
        this.inboxes = inboxes;
        this.limits = limits;
        this.permits = permits;
        this.activity = activity;
    }

    /** Return what each of some messages is waiting for. They share the queries. */
    public List<MessageWait> explain(List<StoredMessage> messages) {
        long now = this.inboxes.now();
        List<ChildKey> due = messages.stream()
            .filter((message) -> message.status() == StoredMessage.Status.PENDING
                    && Math.max(message.dueAt(), message.retryAt()) <= now)
            .map(StoredMessage::receiver)
            .distinct()
            .toList();
        return explain(messages, due.isEmpty() ? List.of() : this.inboxes.store().frontsOf(due, now, FRONT), now);
    }

    /** Return what a message that is first in its inbox is waiting for. */
    MessageWait explainFirst(StoredMessage message) {
        return explain(List.of(message), List.of(message), this.inboxes.now()).getFirst();
    }

    private List<MessageWait> explain(List<StoredMessage> messages, List<StoredMessage> fronts, long now) {
        Shared shared = new Shared(this.inboxes.pauses().current(),
                fronts.stream().collect(Collectors.groupingBy(StoredMessage::receiver)), new HashMap<>());
        return messages.stream()
            .map((message) -> MessageWait.of(message, new Surroundings(message, shared), now))
            .toList();
    }

    /** Return whether a receiver should be running, and is not. */
    boolean isDown(ChildKey receiver) {
        return stateOf(receiver, false) == ReceiverState.NOT_RUNNING;
    }

    private ReceiverState stateOf(ChildKey receiver, boolean busy) {
        Receivers.Locator locator = this.receivers.locator();
        Optional<ChildRecord> known = locator.findRecord(receiver);
        if (busy) {
            return ReceiverState.BUSY;
        }
        if (known.filter(ChildRecord::isPaused).isPresent()) {
            return ReceiverState.PAUSED;
        }
        if (!this.activity.sees(receiver)) {
            return ReceiverState.UNKNOWN;
        }
        if (locator.hasUndefinedType(receiver)) {
            return ReceiverState.UNDEFINED_TYPE;
        }
        boolean available = EntityKeys.isEntity(receiver)
                || (this.receivers.isLocal(receiver) ? this.receivers.host().activeMailbox(receiver) != null
                        : known.flatMap(ChildRecord::active)
                            .filter((claim) -> claim.state() == Claim.State.RUNNING)
                            .isPresent());
        return available ? ReceiverState.FREE : ReceiverState.NOT_RUNNING;
    }

    private boolean isOccupied(Limit limit, StoredMessage message) {
        // Between quick messages, a place is often free while the others await their
        // turns.
        return limit.types().stream().anyMatch(this.activity::advances)
                || this.permits.isOccupied(limit, MessageEncoder.groupKeyOf(message), message.lane().priority());
    }

    /** What has been read for all messages of one request. */
    private record Shared(PauseSet pauses, Map<ChildKey, List<StoredMessage>> fronts, Map<Flow, Boolean> occupied) {
    }

    private final class Surroundings implements MessageWait.Facts {

        private final StoredMessage message;

        private final Shared shared;

        private final String type;

        private final @Nullable Limit limit;

        private final @Nullable BusyReceiver busy;

        Surroundings(StoredMessage message, Shared shared) {
            this.message = message;
            this.shared = shared;
            this.type = MessageInspector.this.inboxes.typeOf(message.receiver());
            this.limit = MessageInspector.this.limits.of(this.type);
            this.busy = MessageInspector.this.activity.find(message.receiver());
        }

        @Override
        public @Nullable String running() {
            return (this.busy != null) ? this.busy.running() : null;
        }

        @Override
        public @Nullable MessagePause pause() {
            return this.shared.pauses()
                .lastOf(this.type, (this.limit != null) ? this.limit.name() : null,
                        MessageEncoder.groupKeyOf(this.message));
        }

        @Override
        public List<StoredMessage> front() {
            return this.shared.fronts().getOrDefault(this.message.receiver(), List.of());
        }

        @Override
        public ReceiverState receiver() {
            return stateOf(this.message.receiver(), this.busy != null);
        }

        @Override
        public @Nullable String occupiedLimit() {
            Limit own = this.limit;
            if (own == null) {
                return null;
            }
            boolean occupied = this.shared.occupied()
                .computeIfAbsent(new Flow(this.type, this.message.lane()), (_) -> isOccupied(own, this.message));
            return occupied ? own.name() : null;
        }

    }

}
