package io.processhub.internal.hazelcast.bridge;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.spi.exception.TargetNotMemberException;
import com.hazelcast.spi.impl.operationservice.ExceptionAction;
import com.hazelcast.spi.impl.operationservice.Operation;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.LogRateLimiter;
import org.slf4j.Logger;

/**
 * A Hazelcast operation that delivers a batch of messages, in order, to a hub on another
 * Hazelcast member. The response indicates whether that member runs the hub.
 */
public final class Delivery extends Operation implements IdentifiedDataSerializable {

    private static final Logger log = EscapingLogger.of(Delivery.class);

    private static final LogRateLimiter REPETITIONS = new LogRateLimiter();

    private record Content(String hubId, boolean urgent, List<byte[]> messages) {
    }

    private String hubId = "";

    private boolean urgent;

    private List<? extends Payload> sent = List.of();

    private final List<Message> received = new ArrayList<>();

    private boolean delivered;

    public Delivery() {
    }

    /**
     * Create a delivery to the hub with the given ID.
     * @param urgent whether it may overtake other traffic to the target node
     */
    public Delivery(String hubId, boolean urgent, List<? extends Payload> sent) {
        this.hubId = hubId;
        this.urgent = urgent;
        this.sent = sent;
    }

    /** Return the key of a hub's listener in the Hazelcast instance's user context. */
    public static String address(String hubId) {
        return "processhub.hub." + hubId;
    }

    @Override
    public boolean isUrgent() {
        return this.urgent;
    }

    @Override
    public void run() {
        Object hub = getNodeEngine().getHazelcastInstance().getUserContext().get(address(this.hubId));
        if (hub instanceof Cluster.Listener listener) {
            this.received.forEach(listener::received);
            this.delivered = true;
        }
    }

    @Override
    public Object getResponse() {
        return this.delivered;
    }

    /**
     * Do not retry if the target member has left. A retry could reach a different member
     * that has started at the same address.
     */
    @Override
    public ExceptionAction onInvocationException(Throwable failure) {
        return (failure instanceof TargetNotMemberException) ? ExceptionAction.THROW_EXCEPTION
                : super.onInvocationException(failure);
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.DELIVERY.id();
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        List<byte[]> messages = new ArrayList<>(this.sent.size());
        this.sent.forEach((payload) -> messages.add(payload.bytes()));
        Wire.write(out, new Content(this.hubId, this.urgent, messages));
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        Content content = Wire.read(in, Content.class);
        this.hubId = content.hubId();
        this.urgent = content.urgent();
        content.messages().forEach(this::read);
    }

    /**
     * Skip a message that this version cannot read. The protocol tolerates lost messages.
     */
    private void read(byte[] message) {
        try {
            this.received.add(Wire.value(Message.class, message));
        }
        catch (RuntimeException ex) {
            String again = REPETITIONS.next(String.valueOf(ex.getMessage()), ex, System.nanoTime());
            if (again != null) {
                log.warn("Ignoring an unreadable message from a member of another version{}: {}", again,
                        ex.getMessage());
            }
        }
    }

    /** A message that is serialized when the delivery is written. */
    public interface Payload {

        byte[] bytes();

    }

}
