package io.processhub.internal.feature.message;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.PauseStore;
import org.jspecify.annotations.Nullable;

/** The pauses that were stored at one time. Immutable. */
public final class PauseSet {

    static final PauseSet NONE = new PauseSet(List.of());

    /** Precedes the ID of the receiver that has set a pause. It is stored. */
    public static final String BY_CHILD = "child ";

    private static final int SHARDS = 256;

    /**
     * The pauses by the hash of their group, which is empty for those of all groups. They
     * are divided into shards, so that a change copies only a few of them.
     */
    private final Map<Integer, Map<String, List<Stored>>> shards;

    /**
     * What a pause's row has besides its times. It is stored as JSON.
     *
     * @param types the types that the limit had, which stay paused if a deployment
     * renames or removes it
     * @param source what has set the pause; only the same source replaces it
     */
    public record Content(MessageSelector messages, List<String> types, String by, Source source) {

        boolean covers(String type, @Nullable String limit) {
            return (this.messages.limit() != null) ? this.messages.limit().equals(limit) || this.types.contains(type)
                    : this.messages.type() == null || this.messages.type().equals(type);
        }

    }

    /** What can set a pause. The names are stored. */
    public enum Source {

        OPERATOR, APPLICATION, RECEIVER

    }

    /** A pause and its row. Times are in milliseconds since 1970. */
    public record Stored(String id, Content content, long since, long until) {

        public MessagePause toPause() {
            return new MessagePause(this.content.messages(), this.content.by(), Instant.ofEpochMilli(this.since),
                    (this.until != Long.MAX_VALUE) ? Instant.ofEpochMilli(this.until) : null);
        }

    }

    public PauseSet(List<Stored> all) {
        this(Map.of(), all, List.of());
    }

    private PauseSet(Map<Integer, Map<String, List<Stored>>> earlier, List<Stored> added, List<Stored> removed) {
        Map<Integer, Map<String, List<Stored>>> copies = new HashMap<>();
        List<Stored> changed = Stream.concat(removed.stream(), added.stream()).toList();
        for (int i = 0; i < changed.size(); i++) {
            Stored pause = changed.get(i);
            String group = Lane.groupKey(pause.content().messages().group());
            Map<String, List<Stored>> shard = copies.computeIfAbsent(shardOf(group),
                    (index) -> new HashMap<>(earlier.getOrDefault(index, Map.of())));
            List<Stored> next = Stream
                .concat(shard.getOrDefault(group, List.of()).stream().filter((other) -> !other.id().equals(pause.id())),
                        Stream.ofNullable((i < removed.size()) ? null : pause))
                .toList();
            shard.compute(group, (_, _) -> next.isEmpty() ? null : next);
        }
        this.shards = new HashMap<>(earlier);
        this.shards.putAll(copies);
        this.shards.values().removeIf(Map::isEmpty);
    }

    private static int shardOf(String group) {
        return Math.floorMod(group.hashCode(), SHARDS);
    }

    private List<Stored> inGroup(String group) {
        return this.shards.getOrDefault(shardOf(group), Map.of()).getOrDefault(group, List.of());
    }

    private Stream<Stored> all() {
        return this.shards.values().stream().flatMap((shard) -> shard.values().stream()).flatMap(List::stream);
    }

    /** Return these pauses after a change, which they may include already. */
    PauseSet with(List<Stored> added, List<Stored> removed) {
        return new PauseSet(this.shards, added, removed);
    }

    /** Return the pauses of the rows. Rows never change, so only new ones are decoded. */
    PauseSet updatedTo(List<PauseStore.Row> rows, Function<PauseStore.Row, Stored> decoder) {
        Map<String, Stored> gone = HashMap.newHashMap(rows.size());
        all().forEach((pause) -> gone.put(pause.id(), pause));
        List<Stored> added = new ArrayList<>();
        for (PauseStore.Row row : rows) {
            if (gone.remove(row.id()) == null) {
                added.add(decoder.apply(row));
            }
        }
        return (added.isEmpty() && gone.isEmpty()) ? this : with(added, List.copyOf(gone.values()));
    }

    boolean isEmpty() {
        return this.shards.isEmpty();
    }

    /** Return whether the messages of a type and a group's hash are paused at a time. */
    boolean holds(String type, @Nullable String limit, String group, long millis) {
        return !isEmpty() && endOf(type, limit, group) > millis;
    }

    /** Return when the last pause of those messages ends, or 0 if they have none. */
    public long endOf(String type, @Nullable String limit, String group) {
        return Math.max(latest("", type, limit), group.isEmpty() ? 0 : latest(group, type, limit));
    }

    /** Return the pause of those messages that ends last, which may have ended. */
    @Nullable MessagePause lastOf(String type, @Nullable String limit, String group) {
        return Stream.of("", group)
            .flatMap((key) -> inGroup(key).stream())
            .filter((pause) -> pause.content().covers(type, limit))
            .max(Comparator.comparingLong(Stored::until))
            .map(Stored::toPause)
            .orElse(null);
    }

    private long latest(String group, String type, @Nullable String limit) {
        long end = 0;
        for (Stored pause : inGroup(group)) {
            end = pause.content().covers(type, limit) ? Math.max(end, pause.until()) : end;
        }
        return end;
    }

    /** Return the pauses that have a selector. */
    List<Stored> of(MessageSelector messages) {
        return inGroup(Lane.groupKey(messages.group())).stream()
            .filter((pause) -> pause.content().messages().equals(messages))
            .toList();
    }

    /**
     * Return the pauses, oldest first. Of equal postponements, only the longest is
     * listed.
     */
    public List<MessagePause> list() {
        return all()
            .collect(Collectors.toMap((pause) -> List.of(pause.content().messages(), pause.content().source()),
                    Function.identity(), BinaryOperator.maxBy(Comparator.comparingLong(Stored::until))))
            .values()
            .stream()
            .sorted(Comparator.comparingLong(Stored::since).thenComparing(Stored::id))
            .map(Stored::toPause)
            .toList();
    }

}
