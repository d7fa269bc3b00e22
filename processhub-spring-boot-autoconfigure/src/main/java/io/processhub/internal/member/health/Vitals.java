package io.processhub.internal.member.health;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.internal.core.status.StallStep;
import io.processhub.internal.execution.entity.AlarmStatus;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.WriteMonitor;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a hub's internal health.
 *
 * @param loopLag the longest time that an input recently waited for the hub's loop
 * @param leaseRemaining how long children may run without a renewal (zero if the lease
 * has expired), or {@code null} if no lease is needed
 * @param repairs the number of inconsistent records repaired in the local view or the
 * registry map since the hub started
 * @param arbiterFailure a clause that explains why the arbiter is unavailable, or {@code
 * null} if it is available or not used
 * @param arbitrated whether an arbiter decides the voter set
 * @param stalled the number of children that should be running but have not run for 30 s,
 * for each of the {@link #STALL_STEPS} that has any
 * @param writes the condition of this member's writes to durable storage
 * @param alarms the condition of the alarms for which this member is responsible
 * @param messages the backlog of the whole hub
 * @param failedActivation describes a recent failure to activate an entity, or is
 * {@code null}
 * @param undefinedTypes describes the stored types that no member defines, or is
 * {@code null}
 */
public record Vitals(Duration loopLag, @Nullable Duration leaseRemaining, long repairs, @Nullable String arbiterFailure,
        boolean arbitrated, Map<String, Integer> stalled, WriteMonitor.Status writes, AlarmStatus alarms,
        MessageStore.Backlog messages, @Nullable String failedActivation, @Nullable String undefinedTypes) {

    /** The IDs of the things that a stalled child can be waiting for. */
    public static final List<String> STALL_STEPS = Stream.of(StallStep.values()).map(StallStep::id).toList();

}
