package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.List;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import io.processhub.ChildRecord;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireType;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@link RegistryEntryProcessor}: the record after each command, or {@code
 * null} where no record exists.
 */
public final class RowList implements IdentifiedDataSerializable {

    private record Content(List<@Nullable ChildRecord> rows) {
    }

    private List<@Nullable ChildRecord> rows = List.of();

    public RowList() {
    }

    public RowList(List<@Nullable ChildRecord> rows) {
        this.rows = rows;
    }

    @Nullable ChildRecord row(int index) {
        return this.rows.get(index);
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.ROW_LIST.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(this.rows));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.rows = Wire.read(in, Content.class).rows();
    }

}
