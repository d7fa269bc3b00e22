package io.processhub.internal.support.logging;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.internal.support.time.Backoff;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.util.StringUtils;

/**
 * Counts the failures of children that have the same type and cause, because one outage
 * can fail thousands. The caller logs the first one in full. This class logs the number
 * of the others, at intervals that grow to one minute, and also after the last one.
 * Causes are compared without exception messages, which often contain IDs. Thread-safe.
 */
public final class RepeatedFailures {

    private static final Logger log = EscapingLogger.of(RepeatedFailures.class);

    private static final Backoff INTERVALS = Backoff.doubling(Duration.ofSeconds(10), Duration.ofMinutes(1));

    /** Further causes of one event are counted together. */
    private static final int MAX_CAUSES = 10;

    private static final int MAX_DETAIL_LENGTH = 300;

    private final Map<String, Map<Object, Count>> events = new HashMap<>();

    private static final class Count {

        private long since = Time.nanos();

        private int summaries;

        private long repetitions;

        private String latest = "";

        boolean isDue() {
            return Time.since(this.since).compareTo(INTERVALS.delay(this.summaries + 1)) >= 0;
        }

    }

    /**
     * Record an exception, and return whether the caller should log it.
     * @param event what has happened, as the predicate of "children of this type"
     */
    public boolean isFirst(ChildKey child, String type, String event, Throwable failure) {
        return isFirst(child, type, event, List.of(failure.getClass(), FailureText.root(failure).getClass(),
                Arrays.asList(failure.getStackTrace())), FailureText.withRoot(failure));
    }

    /**
     * Record a failure, and return whether the caller should log it.
     * @param type the child's type, if it is known
     * @param cause equal for all failures that one log message can stand for
     * @param detail describes this failure
     */
    public synchronized boolean isFirst(ChildKey child, @Nullable String type, String event, Object cause,
            String detail) {
        Map<Object, Count> causes = this.events.computeIfAbsent(
                "Children " + ((type != null) ? "of type '" + type + "' " : "") + event, (_) -> new HashMap<>());
        Object key = (causes.size() < MAX_CAUSES || causes.containsKey(cause)) ? cause : this;
        Count count = causes.get(key);
        if (count == null) {
            causes.put(key, new Count());
            return true;
        }
        count.repetitions++;
        count.latest = child + ": " + StringUtils.truncate(detail, MAX_DETAIL_LENGTH);
        return false;
    }

    /** Log the counts that are due. Must be called regularly. */
    public void logDue() {
        takeCounts(false).forEach((line) -> log.warn("{}", line));
    }

    /** Log all remaining counts. */
    public void logAll() {
        takeCounts(true).forEach((line) -> log.warn("{}", line));
    }

    private synchronized List<String> takeCounts(boolean all) {
        List<String> lines = new ArrayList<>();
        this.events.forEach((event, causes) -> {
            causes.values().removeIf((count) -> count.repetitions == 0 && count.isDue());
            for (Count count : causes.values()) {
                if (count.repetitions > 0 && (all || count.isDue())) {
                    lines.add(event + ": " + count.repetitions + " more in the last "
                            + Math.max(1, Time.since(count.since).toSeconds()) + " s. The latest was " + count.latest);
                    count.repetitions = 0;
                    count.since = Time.nanos();
                    count.summaries++;
                }
            }
        });
        this.events.values().removeIf(Map::isEmpty);
        return lines;
    }

}
