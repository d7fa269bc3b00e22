package io.processhub.internal.message;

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
import io.processhub.internal.store.Lane;
import io.processhub.internal.store.PauseStore;
import org.jspecify.annotations.Nullable;

/** The pauses that were stored at one time. Immutable. */
public final class PauseSet {

    static final PauseSet NONE = new PauseSet(List.of());

    /** Precedes the ID of the receiver that has set a pause. It is stored. */
    public static final String BY_CHILD = "child ";

    /** The pauses by the hash of their group, which is empty for those of all groups. */
    private final Map<String, List<Stored>> byGroup;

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
        this(all.stream().collect(Collectors.groupingBy(PauseSet::groupOf)));
    }

    private PauseSet(Map<String, List<Stored>> byGroup) {
        this.byGroup = byGroup;
    }

    private static String groupOf(Stored pause) {
        return Lane.groupKey(pause.content().messages().group());
    }

    /** Return these pauses after a change, which they may include already. */
    PauseSet with(List<Stored> added, List<Stored> removed) {
        Map<String, List<Stored>> next = new HashMap<>(this.byGroup);
        Stream.concat(removed.stream(), added.stream())
            .forEach((pause) -> next.computeIfPresent(groupOf(pause), (_, known) -> {
                List<Stored> others = known.stream().filter((other) -> !other.id().equals(pause.id())).toList();
                return others.isEmpty() ? null : others;
            }));
        added.forEach((pause) -> next.merge(groupOf(pause), List.of(pause),
                (known, one) -> Stream.concat(known.stream(), one.stream()).toList()));
        return new PauseSet(next);
    }

    /** Return the pauses of the rows. Rows never change, so only new ones are decoded. */
    PauseSet updatedTo(List<PauseStore.Row> rows, Function<PauseStore.Row, Stored> decoder) {
        Map<String, Stored> gone = HashMap.newHashMap(rows.size());
        this.byGroup.values().forEach((pauses) -> pauses.forEach((pause) -> gone.put(pause.id(), pause)));
        List<Stored> added = new ArrayList<>();
        for (PauseStore.Row row : rows) {
            if (gone.remove(row.id()) == null) {
                added.add(decoder.apply(row));
            }
        }
        return (added.isEmpty() && gone.isEmpty()) ? this : with(added, List.copyOf(gone.values()));
    }

    boolean isEmpty() {
        return this.byGroup.isEmpty();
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
            .flatMap((key) -> this.byGroup.getOrDefault(key, List.of()).stream())
            .filter((pause) -> pause.content().covers(type, limit))
            .max(Comparator.comparingLong(Stored::until))
            .map(Stored::toPause)
            .orElse(null);
    }

    private long latest(String group, String type, @Nullable String limit) {
        long end = 0;
        for (Stored pause : this.byGroup.getOrDefault(group, List.of())) {
            end = pause.content().covers(type, limit) ? Math.max(end, pause.until()) : end;
        }
        return end;
    }

    /** Return the pauses that have a selector. */
    List<Stored> of(MessageSelector messages) {
        return this.byGroup.getOrDefault(Lane.groupKey(messages.group()), List.of())
            .stream()
            .filter((pause) -> pause.content().messages().equals(messages))
            .toList();
    }

    /**
     * Return the pauses, oldest first. Of equal postponements, only the longest is
     * listed.
     */
    public List<MessagePause> list() {
        return this.byGroup.values()
            .stream()
            .flatMap(List::stream)
            .collect(Collectors.toMap((pause) -> List.of(pause.content().messages(), pause.content().source()),
                    Function.identity(), BinaryOperator.maxBy(Comparator.comparingLong(Stored::until))))
            .values()
            .stream()
            .sorted(Comparator.comparingLong(Stored::since).thenComparing(Stored::id))
            .map(Stored::toPause)
            .toList();
    }

}
