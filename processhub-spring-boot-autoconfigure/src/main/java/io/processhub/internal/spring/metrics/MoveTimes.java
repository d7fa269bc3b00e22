package io.processhub.internal.spring.metrics;

import java.util.LinkedHashMap;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.support.time.Time;

/**
 * Counts the planned moves to this member and the time for which the moved children were
 * not running. This class is thread-safe.
 */
final class MoveTimes {

    /**
     * The maximum number of unfinished moves that are tracked. Without a limit they would
     * accumulate, because a child that is stopped during its move never starts.
     */
    private static final int MAX_IN_FLIGHT = 10_000;

    private final Map<ChildKey, Departure> inFlight = new LinkedHashMap<>() {
        @Override
        protected boolean removeEldestEntry(Map.Entry<ChildKey, Departure> oldest) {
            return size() > MAX_IN_FLIGHT;
        }
    };

    private long arrived;

    private long nanos;

    private record Departure(long epoch, long at) {
    }

    synchronized void onEvent(ProcessHubEvent.ChildMoved event) {
        this.inFlight.put(event.key(), new Departure(event.epoch(), Time.nanos()));
    }

    synchronized void onEvent(ProcessHubEvent.ChildStarted event) {
        Departure departure = this.inFlight.remove(event.key());
        if (departure != null && departure.epoch() == event.epoch()) {
            this.arrived++;
            this.nanos += Time.nanos() - departure.at();
        }
    }

    synchronized long arrived() {
        return this.arrived;
    }

    synchronized double nanos() {
        return this.nanos;
    }

}
