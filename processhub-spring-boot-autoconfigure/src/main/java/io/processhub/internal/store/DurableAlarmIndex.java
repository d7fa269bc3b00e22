package io.processhub.internal.store;

import java.time.Instant;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.runtime.EntityStore;
import org.jspecify.annotations.Nullable;

/** Reads due alarms from an {@link EntityStore}, page by page. */
final class DurableAlarmIndex implements AlarmIndex {

    private static final int PAGE = 5000;

    private static final int CUSTOM_PAGE = 1000;

    private final EntityStore store;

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
            return pages(PAGE, (after) -> ordered.findOldestDue(now, after, PAGE));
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

    private static Iterator<DueAlarm> pages(int size, Function<@Nullable DueAlarm, List<DueAlarm>> pageAfter) {
        return Stream
            .iterate(pageAfter.apply(null), (page) -> !page.isEmpty(),
                    (page) -> (page.size() < size) ? List.of() : pageAfter.apply(page.getLast()))
            .flatMap(List::stream)
            .iterator();
    }

}
