package io.processhub.internal.hazelcast.wire;

import com.hazelcast.nio.serialization.HazelcastSerializationException;

/**
 * What Hazelcast carries for us, each kind with a number of its own instead of a class
 * name. A number is never given to another kind; a new one comes last.
 */
public enum WireType {

    BUCKET, APPLY_COMMANDS, STORE_ROWS, ROW_LIST, DELIVERY, MERGE_POLICY, STATE, STATE_BATCH, APPLY_STATE_COMMANDS,
    STORE_STATES, STATE_MERGE_POLICY, READ_IF_DIFFERENT, STATE_KEY;

    /** Number of our kinds among all that a Hazelcast instance knows. */
    public static final int FACTORY_ID = 0x5048;

    private static final WireType[] TYPES = values();

    public int id() {
        return ordinal() + 1;
    }

    /** The kind with this number. */
    public static WireType of(int id) {
        if (id < 1 || id > TYPES.length) {
            throw new HazelcastSerializationException(
                    "ProcessHub wire type: " + id + " (expected: 1 to " + TYPES.length + ")");
        }
        return TYPES[id - 1];
    }

}
