package io.processhub.internal.hazelcast.delivery;

import io.processhub.internal.hazelcast.bridge.Delivery;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing message, which is serialized only once regardless of the number of
 * recipients.
 */
final class Parcel implements Delivery.Payload {

    private final Message message;

    private byte @Nullable [] bytes;

    Parcel(Message message) {
        this.message = message;
    }

    Message message() {
        return this.message;
    }

    boolean carries(Message message) {
        return this.message == message;
    }

    @Override
    public synchronized byte[] bytes() {
        if (this.bytes == null) {
            this.bytes = Wire.bytes(Message.class, this.message);
        }
        return this.bytes;
    }

}
