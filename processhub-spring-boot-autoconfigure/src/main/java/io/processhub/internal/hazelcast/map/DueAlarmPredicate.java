package io.processhub.internal.hazelcast.map;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;

import com.hazelcast.nio.ObjectDataInput;
import com.hazelcast.nio.ObjectDataOutput;
import com.hazelcast.nio.serialization.IdentifiedDataSerializable;
import com.hazelcast.query.Predicate;
import io.processhub.internal.hazelcast.wire.Wire;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.store.StateEnvelope;

/** Selects the entities in the state map whose alarm is due. */
public final class DueAlarmPredicate implements Predicate<StateKey, StateEntry>, IdentifiedDataSerializable {

    private record Content(long now) {
    }

    private long now;

    public DueAlarmPredicate(long now) {
        this.now = now;
    }

    @Override
    public boolean apply(Map.Entry<StateKey, StateEntry> entry) {
        Instant alarm = StateEnvelope.alarmOf(entry.getValue().state().bytes());
        return alarm != null && alarm.toEpochMilli() <= this.now
                && ChildTraits.of(entry.getKey().child()).startsOnDemand();
    }

    @Override
    public int getFactoryId() {
        return WireType.FACTORY_ID;
    }

    @Override
    public int getClassId() {
        return WireType.DUE_ALARM_PREDICATE.id();
    }

    @Override
    public void writeData(ObjectDataOutput out) throws IOException {
        Wire.write(out, new Content(this.now));
    }

    @Override
    public void readData(ObjectDataInput in) throws IOException {
        this.now = Wire.read(in, Content.class).now();
    }

}
