package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

import com.hazelcast.aggregation.Aggregator;
import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireSerializable;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateEnvelope;

/**
 * Collects the first keys of a range of the state map, so that each member returns at
 * most one page.
 */
public final class EntityScan implements Aggregator<Map.Entry<StateKey, StateEntry>, List<String>>, WireSerializable {

    private record Content(EntityCatalog.Range range, long writtenBefore, List<String> found) {
    }

    private final TreeSet<String> found = new TreeSet<>();

    private EntityCatalog.Range range;

    private long writtenBefore;

    public EntityScan() {
        this(new EntityCatalog.Range("", "", 0), 0);
    }

    EntityScan(EntityCatalog.Range range, long writtenBefore) {
        this.range = range;
        this.writtenBefore = writtenBefore;
    }

    @Override
    public void accumulate(Map.Entry<StateKey, StateEntry> entry) {
        String key = entry.getKey().toString();
        if (key.startsWith(this.range.prefix()) && key.compareTo(this.range.after()) > 0
                && (this.found.size() < this.range.limit() || key.compareTo(this.found.last()) < 0)) {
            StateCopy copy = entry.getValue().copy();
            if (copy.hasContent() && StateEnvelope.salvage(copy.bytes()).writtenAt() < this.writtenBefore) {
                add(key);
            }
        }
    }

    private void add(String key) {
        this.found.add(key);
        if (this.found.size() > this.range.limit()) {
            this.found.removeLast();
        }
    }

    @Override
    @SuppressWarnings("rawtypes")
    public void combine(Aggregator other) {
        ((EntityScan) other).found.forEach(this::add);
    }

    @Override
    public List<String> aggregate() {
        return List.copyOf(this.found);
    }

    @Override
    public int getClassId() {
        return WireType.ENTITY_SCAN.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(this.range, this.writtenBefore, aggregate()));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        Content content = Wire.read(in, Content.class);
        this.range = content.range();
        this.writtenBefore = content.writtenBefore();
        this.found.addAll(content.found());
    }

}
