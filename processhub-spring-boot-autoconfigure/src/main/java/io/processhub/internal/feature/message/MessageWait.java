package io.processhub.internal.feature.message;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.MessagePause;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * What a message is waiting for. Every view of the messages takes that from {@link #of}.
 * This class performs no I/O and reads no clock.
 *
 * @param nextAttemptAt the earliest time of the next attempt, if the cause has an end
 * @param blockedBy the ID of the message that is in the way
 * @param limit the name of the limit that is in the way
 * @param overdue whether the message could have started, or its receiver should be
 * running and is not
 */
public record MessageWait(Cause cause, @Nullable Instant nextAttemptAt, @Nullable String blockedBy,
        @Nullable MessagePause pause, @Nullable String limit, boolean overdue) {

    /** The endpoint shows these names, and {@link AttemptNote} stores them. */
    public enum Cause {

        TIME, RETRY, POSTPONEMENT, PAUSE, EARLIER_MESSAGE, LIMIT, RECEIVER, RELEASE, RUNNING, ENDED,

        /** An erasure holds the message back, and is about to remove it. */
        ERASURE,

        /** Nothing is in the way. A message that stays ready is overdue. */
        READY,

        /** The receiver's member has not responded. */
        UNKNOWN

    }

    /** Whether a receiver can begin a message. */
    enum ReceiverState {

        FREE, BUSY, PAUSED, NOT_RUNNING, UNDEFINED_TYPE, UNKNOWN

    }

    /** What surrounds one message. A fact is requested only if it matters. */
    interface Facts {

        /** Return the ID of the message that the receiver is executing. */
        @Nullable String running();

        /** Return the pause of the message that ends last. */
        @Nullable MessagePause pause();

        /**
         * Return the sender's first messages to the receiver and one that awaits a retry,
         * in the order of sending. The message itself is included unless it has left the
         * inbox.
         */
        List<StoredMessage> front();

        ReceiverState receiver();

        boolean isBeingErased();

        /** Return the limit under which the message has to wait for its turn. */
        @Nullable String occupiedLimit();

    }

    static MessageWait of(StoredMessage message, Facts facts, long now) {
        // A method that has committed a part of its work has a dead letter until it ends.
        if (message.status() != StoredMessage.Status.COMPENSATED && message.retryAt() <= now
                && message.id().equals(facts.running())) {
            return plain(Cause.RUNNING);
        }
        if (message.status() != StoredMessage.Status.PENDING) {
            return plain(Cause.ENDED);
        }
        MessagePause pause = facts.pause();
        long earliest = Math.max(now, Math.max(message.dueAt(), message.retryAt()));
        if (pause != null && (pause.until() == null || pause.until().toEpochMilli() > earliest)) {
            return new MessageWait(Cause.PAUSE, pause.until(), null, pause, null, false);
        }
        if (message.dueAt() > now) {
            return until(Cause.TIME, message.dueAt());
        }
        if (message.retryAt() > now) {
            AttemptNote note = AttemptNote.find(message);
            return until((note != null) ? note.cause() : Cause.RETRY, message.retryAt());
        }
        return facts.isBeingErased() ? plain(Cause.ERASURE) : ofDue(message, facts, now);
    }

    private static MessageWait ofDue(StoredMessage message, Facts facts, long now) {
        List<StoredMessage> own = new ArrayList<>(facts.front());
        own.removeIf((other) -> !other.sender().equals(message.sender()));
        boolean inFront = own.stream().anyMatch((other) -> other.id().equals(message.id()));
        if (!inFront) {
            own.add(message);
        }
        StoredMessage first = own.stream()
            .filter((other) -> other.retryAt() > now)
            .findFirst()
            .orElseGet(() -> DeliveryRules.order(own, Integer.MAX_VALUE).getFirst());
        // A message that has just been delivered is missing from the front too.
        if (!first.id().equals(message.id()) && (inFront || first.readyAt() < message.readyAt())) {
            return new MessageWait(Cause.EARLIER_MESSAGE,
                    (first.retryAt() > now) ? Instant.ofEpochMilli(first.retryAt()) : null, first.id(), null, null,
                    false);
        }
        return switch (facts.receiver()) {
            case BUSY -> new MessageWait(Cause.RECEIVER, null, facts.running(), null, null, false);
            case PAUSED -> plain(Cause.RECEIVER);
            case NOT_RUNNING -> new MessageWait(Cause.RECEIVER, null, null, null, null, true);
            case UNDEFINED_TYPE -> plain(Cause.RELEASE);
            case UNKNOWN -> plain(Cause.UNKNOWN);
            case FREE -> {
                String limit = facts.occupiedLimit();
                yield (limit != null) ? new MessageWait(Cause.LIMIT, null, null, null, limit, false)
                        : plain(inFront ? Cause.READY : Cause.ENDED);
            }
        };
    }

    private static MessageWait plain(Cause cause) {
        return new MessageWait(cause, null, null, null, null, cause == Cause.READY);
    }

    private static MessageWait until(Cause cause, long time) {
        return new MessageWait(cause, Instant.ofEpochMilli(time), null, null, null, false);
    }

}
