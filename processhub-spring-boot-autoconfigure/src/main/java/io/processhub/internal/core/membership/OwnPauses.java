package io.processhub.internal.core.membership;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Tracks when this member did not run. It neither sent requests nor read responses then,
 * so that time must not count against other members.
 */
public final class OwnPauses {

    /** Shorter delays are ordinary scheduling jitter. */
    private static final Duration MIN_PAUSE = Duration.ofMillis(50);

    /** Forgetting a pause only makes a long silence appear longer. */
    private static final int MAX_PAUSES = 256;

    /** The start of each pause, by its end. */
    private final NavigableMap<Instant, Instant> pauses = new TreeMap<>();

    /** Record that the member runs now, although it was due to run earlier. */
    public void observe(Instant due, Instant now) {
        if (due.isBefore(now.minus(MIN_PAUSE))) {
            this.pauses.put(now, Objects.requireNonNullElse(this.pauses.remove(due), due));
            if (this.pauses.size() > MAX_PAUSES) {
                this.pauses.pollFirstEntry();
            }
        }
    }

    /** Return for how long this member has run between two times. */
    public Duration runningTime(Instant since, Instant now) {
        Duration time = Duration.between(since, now);
        for (Map.Entry<Instant, Instant> pause : this.pauses.tailMap(since, false).entrySet()) {
            time = time
                .minus(Duration.between(pause.getValue().isAfter(since) ? pause.getValue() : since, pause.getKey()));
        }
        return time;
    }

}
