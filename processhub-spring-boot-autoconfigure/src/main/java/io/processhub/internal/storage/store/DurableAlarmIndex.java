package io.processhub.internal.storage.store;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.EntityStore;
import org.jspecify.annotations.Nullable;

/** Reads due alarms from an {@link EntityStore}, page by page. */
final class DurableAlarmIndex implements AlarmIndex {

    private static final Size PAGE = Size.of("DurableAlarmIndex.PAGE", 5000);

    private static final int CUSTOM_PAGE = 1000;

    /** The time between two scans from the beginning, as a multiple of their duration. */
    private static final int FULL_SCAN_FACTOR = 20;

    private static final long MAX_SCAN_INTERVAL = Duration.ofSeconds(30).toNanos();

    private final EntityStore store;

    private long nextFullScan = Time.nanos();

    private Instant start = Instant.EPOCH;

    /**
     * When each alarm was first found. This stands in for its time, which a custom store
     * does not report.
     */
    private Map<ChildKey, Instant> firstFound = new HashMap<>();

    DurableAlarmIndex(EntityStore store) {
        this.store = store;
    }

    @Override
    public Iterator<DueAlarm> due(Instant now) {
        if (this.store instanceof ConditionalEntityStore ordered) {
            return pages(PAGE.get(), (after) -> (after != null) ? ordered.findOldestDue(now, after, PAGE.get())
                    : firstPage(ordered, now));
        }
        Map<ChildKey, Instant> earlier = this.firstFound;
        this.firstFound = new HashMap<>();
        return pages(CUSTOM_PAGE,
                (after) -> this.store.findDue(now, (after != null) ? after.key() : null, CUSTOM_PAGE)
                    .stream()
                    .map((key) -> new DueAlarm(
                            this.firstFound.computeIfAbsent(key, (_) -> earlier.getOrDefault(key, now)), key))
                    .toList());
    }

    /**
     * Behind a long snapshot, the index still has every alarm that has fired. A slow poll
     * is therefore followed by some that begin at the oldest alarm which it has found.
     * They miss only an alarm that is set in the past, and whose entity then ends before
     * it fires.
     */
    private List<DueAlarm> firstPage(ConditionalEntityStore ordered, Instant now) {
        long begin = Time.nanos();
        boolean full = begin - this.nextFullScan >= 0 || now.isBefore(this.start);
        List<DueAlarm> page = ordered.findOldestDue(now,
                full ? null : new DueAlarm(this.start.minusMillis(1), ChildKey.of("@")), PAGE.get());
        if (full) {
            this.nextFullScan = begin + Math.min((Time.nanos() - begin) * FULL_SCAN_FACTOR, MAX_SCAN_INTERVAL);
        }
        this.start = page.isEmpty() ? now : page.getFirst().time();
        return page;
    }

    private static Iterator<DueAlarm> pages(int size, Function<@Nullable DueAlarm, List<DueAlarm>> pageAfter) {
        return Stream
            .iterate(pageAfter.apply(null), (page) -> !page.isEmpty(),
                    (page) -> (page.size() < size) ? List.of() : pageAfter.apply(page.getLast()))
            .flatMap(List::stream)
            .iterator();
    }

}
