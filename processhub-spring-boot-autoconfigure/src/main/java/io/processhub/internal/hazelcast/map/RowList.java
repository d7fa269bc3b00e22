package io.processhub.internal.hazelcast.map;

import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link RegistryEntryProcessor}: the record after each command, or {@code
 * null} where no record exists.
 */
public final class RowList extends WireObject<RowList.Content> {

    record Content(List<@Nullable ChildRecord> rows) {
    }

    public RowList(List<@Nullable ChildRecord> rows) {
        super(WireType.ROW_LIST, new Content(rows));
    }

    @Nullable ChildRecord row(int index) {
        return content().rows().get(index);
    }

}
