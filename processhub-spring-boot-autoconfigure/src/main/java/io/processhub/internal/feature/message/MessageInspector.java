package io.processhub.internal.feature.message;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MessagePause;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.core.protocol.LimitMessage.ReceiverStatus;
import io.processhub.internal.feature.message.MessageWait.ReceiverState;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.feature.message.limit.Permits;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Collects the facts from which {@link MessageWait} decides. Methods block. Thread-safe.
 */
public final class MessageInspector {

    /**
     * How many of a receiver's first messages are read before its whole inbox is
     * searched.
     */
    private static final Size FRONT = Size.of("MessageInspector.FRONT", 20);

    private final Receivers receivers;

    private final Inboxes inboxes;

    private final MessageLimits limits;

    private final Permits permits;

    private final ReceiverActivity activity;

    public MessageInspector(Receivers receivers, Inboxes inboxes, MessageLimits limits, Permits permits,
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
        List<ChildKey> due = receiversOf(
                messages.stream().filter((message) -> message.status() == StoredMessage.Status.PENDING), now);
        Inspection inspection = new Inspection(messages, now);
        if (!due.isEmpty()) {
            inspection.addFronts(this.inboxes.store().frontsOf(due, now, FRONT.get()));
        }
        // Only a message that has no other cause is worth a scan of its inbox.
        messages.stream()
            .filter((message) -> message.status() == StoredMessage.Status.PENDING
                    && inspection.explain(message).cause() == MessageWait.Cause.ENDED)
            .collect(Collectors.groupingBy(StoredMessage::receiver))
            .values()
            .forEach((unseen) -> inspection.addFronts(this.inboxes.store().frontsOfSenders(unseen, now)));
        return messages.stream().map(inspection::explain).toList();
    }

    /**
     * Explain messages without reading their inboxes, as if they had no other
     * predecessors than the given ones.
     * @param fronts includes the messages themselves, and is in the order of sending
     */
    List<MessageWait> explainAmong(List<StoredMessage> messages, List<StoredMessage> fronts) {
        Inspection inspection = new Inspection(messages, this.inboxes.now());
        inspection.addFronts(fronts);
        return messages.stream().map(inspection::explain).toList();
    }

    private static List<ChildKey> receiversOf(Stream<StoredMessage> messages, long now) {
        return messages.filter((message) -> Math.max(message.dueAt(), message.retryAt()) <= now)
            .map(StoredMessage::receiver)
            .distinct()
            .toList();
    }

    /** The messages of one sender to one receiver, which keep their order. */
    private record Channel(String sender, String receiver) {

        static Channel of(StoredMessage message) {
            return new Channel(message.sender(), message.call().receiver());
        }

    }

    /** What has been read for all messages of one request. */
    private final class Inspection {

        private final Map<Channel, List<StoredMessage>> heads = new HashMap<>();

        private final Set<String> present = new HashSet<>();

        private final Map<String, Boolean> occupied = new HashMap<>();

        private final PauseSet pauses = MessageInspector.this.inboxes.pauses().current();

        private final ReceiverActivity.Snapshot snapshot;

        private final long now;

        Inspection(List<StoredMessage> messages, long now) {
            this.now = now;
            this.snapshot = MessageInspector.this.activity.inquire(receiversOf(messages.stream(), now));
        }

        void addFronts(List<StoredMessage> fronts) {
            fronts.forEach((message) -> this.present.add(message.id()));
            fronts.stream()
                .collect(Collectors.groupingBy(Channel::of))
                .forEach((channel, all) -> this.heads.put(channel, headsOf(all)));
        }

        /** Only three messages of a channel can be in the way of the others. */
        private List<StoredMessage> headsOf(List<StoredMessage> channel) {
            List<StoredMessage> first = Stream
                .of(channel.stream().filter((message) -> message.dueAt() == 0).findFirst(),
                        channel.stream()
                            .filter((message) -> message.dueAt() != 0)
                            .min(Comparator.comparingLong(StoredMessage::dueAt)),
                        channel.stream().filter((message) -> message.retryAt() > this.now).findFirst())
                .flatMap(Optional::stream)
                .toList();
            return channel.stream().filter(first::contains).toList();
        }

        MessageWait explain(StoredMessage message) {
            return MessageWait.of(message, new Surroundings(message, this), this.now);
        }

    }

    private final class Surroundings implements MessageWait.Facts {

        private final StoredMessage message;

        private final Inspection inspection;

        private final String type;

        private final @Nullable Limit limit;

        private final @Nullable ReceiverStatus status;

        Surroundings(StoredMessage message, Inspection inspection) {
            this.message = message;
            this.inspection = inspection;
            this.type = MessageInspector.this.inboxes.typeOf(message.receiver());
            this.limit = MessageInspector.this.limits.of(this.type);
            this.status = inspection.snapshot.receivers().get(message.receiver());
        }

        @Override
        public @Nullable String running() {
            return (this.status != null) ? this.status.running() : null;
        }

        @Override
        public @Nullable MessagePause pause() {
            return this.inspection.pauses.lastOf(this.type, (this.limit != null) ? this.limit.name() : null,
                    MessageEncoder.groupKeyOf(this.message));
        }

        @Override
        public List<StoredMessage> front() {
            List<StoredMessage> front = new ArrayList<>(
                    this.inspection.heads.getOrDefault(Channel.of(this.message), List.of()));
            String id = this.message.id();
            if (this.inspection.present.contains(id) && front.stream().noneMatch((head) -> head.id().equals(id))) {
                front.add(this.message);
            }
            return front;
        }

        @Override
        public ReceiverState receiver() {
            Receivers.Locator locator = MessageInspector.this.receivers.locator();
            if (this.status != null && this.status.busy()) {
                return ReceiverState.BUSY;
            }
            if (locator.findRecord(this.message.receiver()).filter(ChildRecord::isPaused).isPresent()) {
                return ReceiverState.PAUSED;
            }
            if (locator.hasUndefinedType(this.message.receiver())) {
                return ReceiverState.UNDEFINED_TYPE;
            }
            if (this.status == null) {
                return ReceiverState.UNKNOWN;
            }
            return this.status.down() ? ReceiverState.NOT_RUNNING : ReceiverState.FREE;
        }

        @Override
        public boolean isBeingErased() {
            return MessageInspector.this.inboxes.erasures().holds(this.message);
        }

        @Override
        public @Nullable String occupiedLimit() {
            Limit own = this.limit;
            if (own == null || (this.status != null && this.message.id().equals(this.status.admitted()))) {
                return null;
            }
            List<String> starved = this.inspection.snapshot.starved().get(this.message.receiver());
            if (starved != null && starved.contains(this.type)) {
                // The member rejects turns, so a higher limit would not help.
                return null;
            }
            // Between quick messages, a place is often free while the others await their
            // turns.
            boolean occupied = !Collections.disjoint(own.types(), this.inspection.snapshot.advancing())
                    || MessageInspector.this.permits.isOccupied(own, MessageEncoder.groupKeyOf(this.message),
                            this.message.lane().priority(), this.inspection.occupied);
            return occupied ? own.name() : null;
        }

    }

}
