package io.processhub.internal.hazelcast.wire;

import com.hazelcast.nio.serialization.IdentifiedDataSerializable;

/** An object that Hazelcast serializes under the ID of a {@link WireType}. */
public interface WireSerializable extends IdentifiedDataSerializable {

    @Override
    default int getFactoryId() {
        return WireType.FACTORY_ID;
    }

}
