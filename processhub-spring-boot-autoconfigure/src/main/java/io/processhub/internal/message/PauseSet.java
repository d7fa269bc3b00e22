package io.processhub.internal.message;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.MessagePause;
import io.processhub.MessageSelector;
import io.processhub.internal.store.Lane;
import org.jspecify.annotations.Nullable;

/** The pauses that were stored at one time. Immutable. */
public final class PauseSet {

    static final PauseSet NONE = new PauseSet(List.of());

    private final List<Stored> all;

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
        this.all = List.copyOf(all);
        this.byGroup = all.stream()
            .collect(Collectors.groupingBy((pause) -> Lane.groupKey(pause.content().messages().group())));
    }

    boolean isEmpty() {
        return this.all.isEmpty();
    }

    /** Return whether the messages of a type and a group's hash are paused at a time. */
    boolean holds(String type, @Nullable String limit, String group, long millis) {
        return !isEmpty() && endOf(type, limit, group) > millis;
    }

    /** Return when the last pause of those messages ends, or 0 if they have none. */
    public long endOf(String type, @Nullable String limit, String group) {
        return Math.max(latest("", type, limit), group.isEmpty() ? 0 : latest(group, type, limit));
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
        return this.all.stream()
            .collect(Collectors.toMap((pause) -> List.of(pause.content().messages(), pause.content().source()),
                    Function.identity(), BinaryOperator.maxBy(Comparator.comparingLong(Stored::until))))
            .values()
            .stream()
            .sorted(Comparator.comparingLong(Stored::since).thenComparing(Stored::id))
            .map(Stored::toPause)
            .toList();
    }

}
