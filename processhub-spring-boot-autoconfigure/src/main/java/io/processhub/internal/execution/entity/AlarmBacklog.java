package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.DueAlarm;

/**
 * Decides which passivated entities to activate for their alarms. An entity that was
 * activated, is passivated again and still has the same alarm has failed, whether in its
 * activation or in {@code onAlarm}, and is retried with a backoff. Retries have their own
 * limit, so that they cannot crowd out other alarms. This class performs no I/O and reads
 * no clock. It is not thread-safe.
 */
final class AlarmBacklog {

    /**
     * How long an activated entity counts against the limit. One that is stuck, or that
     * calls keep active while its alarm fails, must not count forever.
     */
    private static final Duration MAX_IN_FLIGHT = Duration.ofMinutes(2);

    private final int limit;

    private Map<DueAlarm, Attempts> attempts = new HashMap<>();

    private volatile Set<ChildKey> attempted = Set.of();

    private AlarmStatus status = AlarmStatus.NONE;

    private record Attempts(int count, Duration lastAt) {

        Duration retryAt() {
            return this.lastAt.plus(AlarmTimer.RETRIES.delay(this.count));
        }

    }

    /**
     * Create an empty backlog.
     * @param limit how many activated entities may be waiting for the first attempt of
     * their alarm
     */
    AlarmBacklog(int limit) {
        this.limit = limit;
    }

    /**
     * Return the entities to activate now.
     * @param due the due alarms; only as many as necessary are read
     * @param elapsed a time that never decreases, by which retries are scheduled
     */
    List<ChildKey> select(Iterator<DueAlarm> due, Predicate<ChildKey> active, Instant now, Duration elapsed) {
        Map<DueAlarm, Attempts> stillDue = new HashMap<>();
        List<DueAlarm> fresh = new ArrayList<>();
        List<Map.Entry<DueAlarm, Attempts>> retries = new ArrayList<>();
        int freshInFlight = 0;
        int retriesInFlight = 0;
        int failing = 0;
        while (fresh.size() < this.limit && due.hasNext()) {
            DueAlarm alarm = due.next();

            Attempts earlier = this.attempts.get(alarm);
            boolean passivated = !active.test(alarm.key());
            if (earlier == null) {
                if (passivated) {
                    fresh.add(alarm);
                }
                continue;
            }
            stillDue.put(alarm, earlier);
            failing += (passivated || earlier.count() > 1) ? 1 : 0;
            if (passivated && earlier.retryAt().compareTo(elapsed) <= 0) {
                retries.add(Map.entry(alarm, earlier));
            }
            else if (!passivated && elapsed.minus(earlier.lastAt()).compareTo(MAX_IN_FLIGHT) < 0) {
                freshInFlight += (earlier.count() == 1) ? 1 : 0;
                retriesInFlight += (earlier.count() > 1) ? 1 : 0;
            }
        }
        // Retry at the full rate only while retries succeed.
        boolean recovering = this.attempts.entrySet()
            .stream()
            .anyMatch((entry) -> entry.getValue().count() > 1 && !stillDue.containsKey(entry.getKey()));
        int retryLimit = recovering ? this.limit : Math.ceilDiv(this.limit, 4);
        List<DueAlarm> selected = Stream
            .concat(fresh.stream().limit(Math.max(0, this.limit - freshInFlight)),
                    retries.stream()
                        .sorted(Map.Entry.comparingByValue(Comparator.comparing(Attempts::retryAt)))
                        .limit(Math.max(0, retryLimit - retriesInFlight))
                        .map(Map.Entry::getKey))
            .toList();
        selected.forEach((alarm) -> stillDue.compute(alarm,
                (_, earlier) -> new Attempts((earlier != null) ? earlier.count() + 1 : 1, elapsed)));
        this.attempts = stillDue;
        this.attempted = stillDue.keySet().stream().map(DueAlarm::key).collect(Collectors.toSet());
        this.status = new AlarmStatus(
                fresh.isEmpty() ? Duration.ZERO : Duration.between(Collections.min(fresh).time(), now), failing, null);
        return selected.stream().map(DueAlarm::key).toList();
    }

    /**
     * Return whether a selected entity still had its alarm at the latest poll. Any thread
     * may call this method.
     */
    boolean isStillDue(ChildKey entity) {
        return this.attempted.contains(entity);
    }

    boolean hasAttempted(DueAlarm alarm) {
        return this.attempts.containsKey(alarm);
    }

    AlarmStatus status() {
        return this.status;
    }

}
