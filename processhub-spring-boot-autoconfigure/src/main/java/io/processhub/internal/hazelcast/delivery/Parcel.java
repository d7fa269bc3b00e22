package io.processhub.internal.hazelcast.delivery;

import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.hazelcast.bridge.Delivery;
import io.processhub.internal.hazelcast.bridge.Receipts;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing message, which is serialized only once regardless of the number of
 * recipients.
 */
final class Parcel implements Delivery.Payload {

    /** Limits the cost of sending a message twice. */
    private static final Size MAX_ONE_WAY_BYTES = Size.of("Parcel.MAX_ONE_WAY_BYTES", 4096);

    private final Message message;

    private final long number;

    private byte @Nullable [] bytes;

    Parcel(Message message) {
        this(message, 0, null);
    }

    private Parcel(Message message, long number, byte @Nullable [] bytes) {
        this.message = message;
        this.number = number;
        this.bytes = bytes;
    }

    /**
     * Return whether this is a small message that a message in return usually follows.
     */
    boolean suitsOneWay() {
        try {
            return this.message instanceof CallMessage && bytes().length <= MAX_ONE_WAY_BYTES.get();
        }
        catch (RuntimeException ex) {
            // The queue reports the failure when it builds the delivery.
            return false;
        }
    }

    /** Return whether this is a lease request or response that changes nothing. */
    boolean isRoutine() {
        return switch (this.message) {
            case VotingMessage.LeaseRequest request -> request.changes().isEmpty();
            case VotingMessage.LeaseResponse response -> response.confirmed() && response.contested().isEmpty();
            default -> false;
        };
    }

    /** Return a copy with a new number. */
    Parcel numbered() {
        return new Parcel(this.message, Receipts.nextNumber(), bytes());
    }

    @Override
    public long number() {
        return this.number;
    }

    Message message() {
        return this.message;
    }

    @Override
    public synchronized byte[] bytes() {
        if (this.bytes == null) {
            this.bytes = Wire.bytes(Message.class, this.message);
        }
        return this.bytes;
    }

}
