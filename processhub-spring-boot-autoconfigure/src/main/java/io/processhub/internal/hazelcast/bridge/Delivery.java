package io.processhub.internal.hazelcast.bridge;

import java.io.IOException;
import java.util.List;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.exception.RetryableException;
import com.hazelcast.spi.exception.TargetNotMemberException;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.operationservice.ExceptionAction;
import com.hazelcast.spi.impl.operationservice.Operation;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;

/**
 * A Hazelcast operation that delivers a batch of messages, in order, to a hub on another
 * Hazelcast member. The response indicates whether that member runs the hub. A one-way
 * delivery has no response; see {@link Receipts}.
 */
public final class Delivery extends Operation implements WireSerializable {

    /** The response if the hub does not run, but received the first message earlier. */
    public static final String ONLY_FIRST = "only-first";

    /** The response to an {@link #inquiry} about a delivery that has not arrived. */
    public static final String MISSING = "missing";

    /**
     * The serialized form.
     *
     * @param number the number of the first message, or 0 if it is sent only once
     * @param receipt the sender's {@link Receipts#receipt()}, or 0 for none
     * @param batch the number that identifies copies of this delivery, or 0 if it has
     * none
     */
    private record Content(String hubId, boolean urgent, List<byte[]> messages, long number, long receipt,
            boolean oneWay, long batch) {
    }

    private Content content;

    private Object response = false;

    public Delivery() {
        this("", false, List.of(), 0);
    }

    /**
     * Create a delivery to the hub with the given ID.
     * @param urgent whether it may overtake other traffic to the target node
     * @param sent the messages, of which only the first may have a number
     */
    public Delivery(String hubId, boolean urgent, List<? extends Payload> sent, long receipt) {
        this(new Content(hubId, urgent, sent.stream().map(Payload::bytes).toList(),
                sent.isEmpty() ? 0 : sent.getFirst().number(), receipt, false, 0));
    }

    private Delivery(Content content) {
        this.content = content;
    }

    /** Create a delivery of one message that has no response. */
    public static Delivery oneWay(String hubId, boolean urgent, Payload sent, long receipt) {
        return new Delivery(new Content(hubId, urgent, List.of(sent.bytes()), sent.number(), receipt, true, 0));
    }

    /** Return a copy that the receiver executes only once, however often it arrives. */
    public Delivery numbered(long batch) {
        return with(this.content.messages(), batch);
    }

    /** Return a small request for the response to a numbered delivery. */
    public Delivery inquiry(long batch) {
        return with(List.of(), batch);
    }

    private Delivery with(List<byte[]> messages, long batch) {
        return new Delivery(new Content(this.content.hubId(), false, messages, this.content.number(),
                this.content.receipt(), false, batch));
    }

    /** Return the key of a hub's listener in the Hazelcast instance's user context. */
    public static String address(String hubId) {
        return "processhub.hub." + hubId;
    }

    @Override
    public boolean isUrgent() {
        return this.content.urgent();
    }

    @Override
    public void run() {
        Receipts receipts = new MemberNode(((NodeEngineImpl) getNodeEngine()).getNode()).receipts(this.content.hubId(),
                getCallerUuid());
        receipts.confirm(this.content.receipt());
        if (isUrgent()) {
            deliver(receipts);
            return;
        }
        // The next delivery must wait if another thread is still passing on a one-way
        // message.
        synchronized (receipts) {
            long batch = this.content.batch();
            Object earlier = (batch != 0) ? receipts.responseTo(batch) : null;
            if (earlier != null || batch != 0 && this.content.messages().isEmpty()) {
                this.response = (earlier != null) ? earlier : MISSING;
                return;
            }
            deliver(receipts);
            if (batch != 0) {
                receipts.responded(batch, this.response);
            }
        }
    }

    private void deliver(Receipts receipts) {
        Object hub = getNodeEngine().getHazelcastInstance().getUserContext().get(address(this.content.hubId()));
        if (hub == null && this.content.oneWay()) {
            // Without a receipt, the sender repeats the message and gets a response.
            return;
        }
        boolean repeated = this.content.number() != 0 && !receipts.settle(this.content.number());
        if (hub instanceof Cluster.Listener listener) {
            List<byte[]> messages = this.content.messages();
            messages.subList(repeated ? 1 : 0, messages.size())
                .forEach((message) -> listener.received(Wire.value(Message.class, message)));
            this.response = true;
        }
        else if (repeated) {
            this.response = ONLY_FIRST;
        }
    }

    @Override
    public boolean returnsResponse() {
        return !this.content.oneWay();
    }

    @Override
    public Object getResponse() {
        return this.response;
    }

    /** Do not warn about a one-way delivery that is rejected, because it is repeated. */
    @Override
    public void logError(Throwable failure) {
        if (returnsResponse() || !(failure instanceof RetryableException)) {
            super.logError(failure);
        }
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
    public int getClassId() {
        return WireType.DELIVERY.id();
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        Wire.write(out, this.content);
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        this.content = Wire.read(in, Content.class);
    }

    /** An outgoing message. */
    public interface Payload {

        byte[] bytes();

        /** Return the number that identifies copies of this message, or 0 for none. */
        long number();

    }

}
