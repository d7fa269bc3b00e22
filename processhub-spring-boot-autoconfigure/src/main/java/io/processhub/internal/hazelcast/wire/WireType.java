package io.processhub.internal.hazelcast.wire;

import com.hazelcast.nio.serialization.HazelcastSerializationException;

/**
 * The classes that Hazelcast serializes for ProcessHub, identified by number instead of
 * by name.
 */
public enum WireType {

    BUCKET, APPLY_COMMANDS, STORE_ROWS, ROW_LIST, DELIVERY, MERGE_POLICY, STATE, STATE_BATCH, APPLY_STATE_COMMANDS,
    STORE_STATES, STATE_MERGE_POLICY, READ_IF_DIFFERENT, STATE_KEY, DUE_ALARM_PREDICATE, ENTITY_SCAN, SUSPICION;

    /** The ID of ProcessHub's serialization factory in a Hazelcast instance. */
    public static final int FACTORY_ID = 0x5048;

    private static final WireType[] TYPES = values();

    public int id() {
        return ordinal() + 1;
    }

    public static WireType of(int id) {
        if (id < 1 || id > TYPES.length) {
            throw new HazelcastSerializationException("ProcessHub: the data is corrupt: there is no class " + id);
        }
        return TYPES[id - 1];
    }

}
