package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.cluster.discovery.MemberTable;

/** A member table that only writes, reads and deletes. */
interface PlainMemberTable extends MemberTable {

    /** Without its own row in the result, a member writes and reads separately. */
    @Override
    default List<Row> refresh(Entry entry) {
        return List.of();
    }

    @Override
    default boolean isInMemory() {
        return false;
    }

    @Override
    default Duration unrestoredFor() {
        return Duration.ZERO;
    }

}
