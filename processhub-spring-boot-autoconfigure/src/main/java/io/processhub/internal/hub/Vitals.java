package io.processhub.internal.hub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.internal.protocol.StallStep;
import org.jspecify.annotations.Nullable;

/**
 * How the inside of a hub fares, as of now.
 *
 * @param loopLag longest time that something had to wait lately until the hub took note
 * of it
 * @param leaseRemaining how long children may still run unconfirmed, 0 if they may not;
 * null if no lease is needed
 * @param repairs rows that were found different on this member or in the registry map,
 * and mended, since the hub was made
 * @param arbiterTrouble why the database that says who votes does not answer, as a
 * clause; null if it does, or none is asked
 * @param arbitrated whether a database is asked who votes
 * @param stalled how many children should run and have not for 30 s, for each of
 * {@link #STALL_STEPS} that has any
 */
public record Vitals(Duration loopLag, @Nullable Duration leaseRemaining, long repairs, @Nullable String arbiterTrouble,
        boolean arbitrated, Map<String, Integer> stalled) {

    /** The steps at which a child can stall. */
    public static final List<String> STALL_STEPS = Stream.of(StallStep.values()).map(StallStep::id).toList();

}
