package io.processhub.internal.core.status;

import java.util.Comparator;

import io.processhub.ChildKey;
import io.processhub.MemberId;

/**
 * How much work a child has done on one member in about the last minute, or since it
 * began to work there.
 *
 * @param callsPerSecond how many calls, messages, callbacks and tasks have begun
 * @param timeShare the part of the time in which at least one of them was running
 * @param queued how many are waiting in its mailbox now
 */
public record BusyChild(ChildKey key, MemberId member, double callsPerSecond, double timeShare, int queued) {

    /** The length of each list of the busiest children. */
    public static final int MAX_LISTED = 10;

    public static final Comparator<BusyChild> BUSIEST_FIRST = Comparator.comparingDouble(BusyChild::timeShare)
        .thenComparingDouble(BusyChild::callsPerSecond)
        .reversed();

    public static final Comparator<BusyChild> MOST_CALLED_FIRST = Comparator.comparingDouble(BusyChild::callsPerSecond)
        .thenComparingDouble(BusyChild::timeShare)
        .reversed();

}
