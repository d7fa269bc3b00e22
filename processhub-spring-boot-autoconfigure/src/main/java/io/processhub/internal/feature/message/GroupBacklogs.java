package io.processhub.internal.feature.message;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.internal.feature.message.limit.Census;
import io.processhub.internal.feature.message.limit.Flow;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/** Lists the due messages by group. Methods block. Thread-safe. */
public final class GroupBacklogs {

    private static final Size MAX_NAMES = Size.of("GroupBacklogs.MAX_NAMES", 10_000);

    private final Census census;

    private final Inboxes inboxes;

    /** A lane has only the hash of its group. */
    private final Map<String, String> names = new ConcurrentHashMap<>();

    /**
     * The backlog of one group in the whole hub.
     *
     * @param group the group, or {@code null} for the messages without one
     * @param due the due messages, including those that are running or await a retry
     * @param oldestSeconds how long the oldest of them has waited
     */
    public record Row(@Nullable String group, List<String> types, long due, long oldestSeconds) {
    }

    /** The first groups in two orders, and how many there are. */
    public record Ranking(int groups, List<Row> largest, List<Row> oldest) {
    }

    private record Group(List<Flow> flows, Census.Count count) {
    }

    GroupBacklogs(Census census, Inboxes inboxes) {
        this.census = census;
        this.inboxes = inboxes;
    }

    /** Rank the groups by their messages to the types that pass a filter. */
    public Ranking rank(Predicate<String> types, int limit) {
        Map<Flow, Census.Count> counts = this.census.flows();
        List<Group> groups = counts.entrySet()
            .stream()
            .filter((entry) -> entry.getValue().due() > 0 && types.test(entry.getKey().type()))
            .collect(Collectors.groupingBy((entry) -> entry.getKey().lane().groupKey()))
            .values()
            .stream()
            .map((entries) -> new Group(entries.stream().map(Map.Entry::getKey).toList(),
                    entries.stream().map(Map.Entry::getValue).reduce(Census.Count.NONE, Census.Count::plus)))
            .toList();
        Comparator<Group> largest = Comparator.comparingLong((group) -> -group.count().due());
        Comparator<Group> oldest = Comparator.comparingLong((group) -> group.count().oldest());
        return new Ranking(groups.size(), first(groups, largest.thenComparing(oldest), limit),
                first(groups, oldest.thenComparing(largest), limit));
    }

    private List<Row> first(List<Group> groups, Comparator<Group> order, int limit) {
        return groups.stream().sorted(order).limit(limit).flatMap((group) -> Stream.ofNullable(rowOf(group))).toList();
    }

    /** Return {@code null} if the group has had no message since it was counted. */
    private @Nullable Row rowOf(Group group) {
        String key = group.flows().getFirst().lane().groupKey();
        String name = this.names.get(key);
        for (Flow flow : group.flows()) {
            StoredMessage any = (name == null && !key.isEmpty()) ? this.inboxes.store().findIn(flow.lane()) : null;
            name = (any != null) ? MessageEncoder.groupOf(any) : name;
        }
        if (this.names.size() > MAX_NAMES.get()) {
            this.names.clear();
        }
        if (name != null) {
            this.names.put(key, name);
        }
        return (name == null && !key.isEmpty()) ? null
                : new Row(name, group.flows().stream().map(Flow::type).distinct().sorted().toList(),
                        group.count().due(), group.count().oldestSeconds(this.inboxes.now()));
    }

}
