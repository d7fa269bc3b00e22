package io.processhub.internal.core.protocol;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A message between the dispatcher of the limited stored messages and another member.
 * These messages bypass the coordinator.
 */
public sealed interface LimitMessage extends Message {

    /** A limit of the messages to some child types. */
    record Limit(String name, List<String> types, Allowance total, Allowance perGroup) {
    }

    /** Reports messages to the dispatcher, so that it need not wait for its poll. */
    record Hints(List<Hint> hints) implements LimitMessage {
    }

    /**
     * Reports that a lane has a message.
     *
     * @param time when the message is due
     * @param receiver the receiver of a message that the dispatcher may have passed long
     * ago, or {@code null} if the row has just been written
     */
    record Hint(String type, String lane, long time, @Nullable ChildKey receiver) {
    }

    /** Requests that the member executes one message of a receiver and a lane. */
    record TurnOffer(String replyTo, long turn, ChildKey receiver, String lane) implements LimitMessage {
    }

    /**
     * Reports the state of a turn: at once, when it changes, and every second until it
     * ends.
     */
    record TurnReport(MemberId member, long turn, TurnState state) implements LimitMessage {
    }

    /** Requests the {@link Activity} of some receivers, with or without a limit. */
    record Inquiry(String replyTo, long request, List<ChildKey> receivers) implements LimitMessage {
    }

    /**
     * The response to an {@link Inquiry}.
     *
     * @param receivers those that are not simply idle
     * @param advancing the types of which an attempt has recently ended on the sender
     * @param starved the limited types that lack database connections on the sender
     */
    record Activity(long request, List<ReceiverStatus> receivers, List<String> advancing,
            List<String> starved) implements LimitMessage {
    }

    /**
     * What a receiver is doing.
     *
     * @param down whether it is not running, and a message would not activate it
     * @param busy whether it is executing a message or other work
     * @param running the ID of that message
     * @param admitted the ID of a message that has passed its limit, but has not begun
     */
    record ReceiverStatus(ChildKey key, boolean down, boolean busy, @Nullable String running,
            @Nullable String admitted) {

        public static ReceiverStatus idle(ChildKey key) {
            return new ReceiverStatus(key, false, false, null, null);
        }

    }

    /** The progress of a turn. */
    enum TurnState {

        /** The member has no permit yet. */
        WAITING,

        RUNNING,

        /** A message was attempted, and the receiver has no other. */
        DONE,

        /** A message was attempted, and the receiver may have more. */
        MORE,

        /** The receiver has no message in this lane that could begin. */
        EMPTY,

        /** The message could not begin, and should be offered again soon. */
        LATER,

        /** The member can begin no message at the moment. */
        OVERLOADED;

        public boolean hasEnded() {
            return this != WAITING && this != RUNNING;
        }

    }

}
