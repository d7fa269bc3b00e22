package io.processhub.internal.hazelcast.bridge;

import java.io.IOException;
import java.util.UUID;

import com.hazelcast.cluster.Member;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.spi.exception.RetryableException;
import com.hazelcast.spi.impl.NodeEngineImpl;
import com.hazelcast.spi.impl.operationservice.Operation;
import com.hazelcast.spi.impl.operationservice.UrgentSystemOperation;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;

/**
 * A Hazelcast operation that makes its receiver treat a member as failed. The master then
 * removes that member. If it is the master, the others accept its successor.
 */
public final class Suspicion extends Operation implements WireSerializable, UrgentSystemOperation {

    /** The serialized form. */
    private record Content(String node) {

    }

    private Content content;

    public Suspicion() {
        this(new UUID(0, 0));
    }

    Suspicion(UUID node) {
        this.content = new Content(node.toString());
    }

    @Override
    public void run() {
        MemberNode node = new MemberNode(((NodeEngineImpl) getNodeEngine()).getNode());
        Member sender = node.member(getCallerUuid());
        Member failed = node.member(UUID.fromString(this.content.node()));
        // Of two members that report each other, the first one stays.
        if (sender != null && failed != null && !failed.localMember() && !node.suspected().contains(sender)) {
            node.suspect(failed, "reported by " + sender.getAddress());
        }
    }

    /** A request from a member that has just been removed is no error. */
    @Override
    public void logError(Throwable failure) {
        if (!(failure instanceof RetryableException)) {
            super.logError(failure);
        }
    }

    @Override
    public int getClassId() {
        return WireType.SUSPICION.id();
    }

    @Override
    protected void writeInternal(ObjectDataOutput out) throws IOException {
        Wire.write(out, this.content);
    }

    @Override
    protected void readInternal(ObjectDataInput in) throws IOException {
        this.content = Wire.read(in, Content.class);
    }

}
