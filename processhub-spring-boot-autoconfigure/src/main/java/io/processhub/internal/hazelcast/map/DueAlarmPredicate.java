package io.processhub.internal.hazelcast.map;

import java.time.Instant;
import java.util.Map;

import com.hazelcast.query.Predicate;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.hazelcast.wire.WireObject;
import io.processhub.internal.hazelcast.wire.WireType;
import io.processhub.internal.storage.store.StateEnvelope;

/** Selects the entities in the state map whose alarm is due. */
public final class DueAlarmPredicate extends WireObject<DueAlarmPredicate.Content>
        implements Predicate<StateKey, StateEntry> {

    record Content(long now) {
    }

    public DueAlarmPredicate(long now) {
        super(WireType.DUE_ALARM_PREDICATE, new Content(now));
    }

    @Override
    public boolean apply(Map.Entry<StateKey, StateEntry> entry) {
        Instant alarm = StateEnvelope.alarmOf(entry.getValue().state().bytes());
        return alarm != null && alarm.toEpochMilli() <= content().now()
                && ChildTraits.of(entry.getKey().child()).startsOnDemand();
    }

}
