package io.processhub.internal.feature.message;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.MessagePause;
import io.processhub.MessagePostponedException;
import io.processhub.MessageSelector;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.feature.message.limit.ClusterLimits;
import io.processhub.internal.feature.message.limit.Flow;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.PauseStore;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the pauses of messages, including those that receivers set, and decides whether
 * one applies. A message begins only after a recent read, so no member depends on a
 * notification, and an idle member reads nothing. Methods block. Thread-safe.
 */
public final class MessagePauses {

    private static final Logger log = EscapingLogger.of(MessagePauses.class);

    /**
     * Half of the promised second, which leaves time to begin a message after the check.
     * It counts from the response, because a slow read would otherwise arrive expired.
     */
    private static final Duration VALIDITY = Duration.ofMillis(500);

    private final Supplier<MessageStore> store;

    private final InstantSource clock;

    private final Supplier<ClusterLimits> limits;

    /** A request is {@code true} if it needs a new read even if the last one is valid. */
    private final SharedRequests<Boolean, PauseSet> reads = new SharedRequests<>(
            (requests) -> (requests.contains(true) || isExpired()) ? load() : known());

    private final LogThrottle postponements = new LogThrottle(log);

    /** This member's changes that a read in flight may have missed. */
    private final Deque<Change> changes = new ArrayDeque<>();

    private volatile Snapshot last = new Snapshot(PauseSet.NONE, "", Time.nanos(), Time.nanos());

    private record Snapshot(PauseSet pauses, String fingerprint, long requestedAt, long validUntil) {

        Snapshot with(Change change) {
            return new Snapshot(this.pauses.with(change.added(), change.removed()), "", this.requestedAt,
                    this.validUntil);
        }

    }

    private record Change(List<PauseSet.Stored> added, List<PauseSet.Stored> removed, long committedAt) {
    }

    MessagePauses(Supplier<MessageStore> store, InstantSource clock, Supplier<ClusterLimits> limits) {
        this.store = store;
        this.clock = clock;
        this.limits = limits;
    }

    /**
     * Describe the first pauses of the last read and count the rest, without blocking.
     */
    public List<String> describe(int limit) {
        Instant now = this.clock.instant();
        List<String> all = known().list()
            .stream()
            .filter((pause) -> pause.until() == null || pause.until().isAfter(now))
            .sorted(Comparator.comparing((pause) -> pause.messages().group() != null))
            .map((pause) -> "The messages of " + pause.messages() + " are paused by " + pause.by()
                    + ((pause.until() != null) ? " until " + pause.until() : "") + ".")
            .toList();
        String rest = "Further pauses that are not listed here: " + (all.size() - limit) + ".";
        return (all.size() > limit) ? Stream.concat(all.stream().limit(limit), Stream.of(rest)).toList() : all;
    }

    /** Return the result of the last read, without blocking. */
    PauseSet known() {
        return this.last.pauses();
    }

    private boolean isExpired() {
        return Time.hasPassed(this.last.validUntil());
    }

    PauseSet current() {
        return isExpired() ? this.reads.execute(false, 0) : known();
    }

    /** Read the pauses. Concurrent calls share a query. */
    public PauseSet read() {
        return this.reads.execute(true, 0);
    }

    private PauseSet load() {
        long begin = Time.nanos();
        long now = this.clock.millis();
        PauseStore rows = this.store.get().pauses();
        Snapshot earlier = this.last;
        String fingerprint = rows.fingerprint(now);
        PauseSet pauses = fingerprint.equals(earlier.fingerprint()) ? earlier.pauses()
                : earlier.pauses().updatedTo(rows.list(now), MessagePauses::decode);
        return publish(new Snapshot(pauses, fingerprint, begin, Time.after(VALIDITY)));
    }

    private synchronized PauseSet publish(Snapshot read) {
        if (read.requestedAt() - this.last.requestedAt() >= 0) {
            this.changes.removeIf((change) -> change.committedAt() - read.requestedAt() < 0);
            Snapshot next = read;
            for (Change change : this.changes) {
                next = next.with(change);
            }
            this.last = next;
        }
        return known();
    }

    private static PauseSet.Stored decode(PauseStore.Row row) {
        Object content = Objects.requireNonNull(ValueJson.PLAIN.readLeniently(row.json(), PauseSet.Content.class));
        return new PauseSet.Stored(row.id(), (PauseSet.Content) content, row.since(), row.until());
    }

    boolean holds(Flow flow) {
        return check().test(flow);
    }

    /** Return a check by one read, for any number of flows. */
    Predicate<Flow> check() {
        PauseSet pauses = current();
        return (flow) -> holds(pauses, flow.type(), flow.lane().groupKey());
    }

    boolean holds(String type, StoredMessage message) {
        PauseSet pauses = current();
        return !pauses.isEmpty() && holds(pauses, type, MessageEncoder.groupKeyOf(message));
    }

    private boolean holds(PauseSet pauses, String type, String group) {
        return !pauses.isEmpty() && pauses.holds(type, limitOf(type), group, this.clock.millis());
    }

    private @Nullable String limitOf(String type) {
        Limit limit = this.limits.get().byType().get(type);
        return (limit != null) ? limit.name() : null;
    }

    /**
     * Store a pause, and remove the earlier ones with that selector from the same source.
     * @throws IllegalArgumentException if no member has the limit
     */
    public MessagePause pause(MessageSelector messages, @Nullable Duration duration, String by,
            PauseSet.Source source) {
        Optional.ofNullable(messages.limit()).ifPresent(this.limits.get()::require);
        List<PauseSet.Stored> earlier = find(messages).stream()
            .filter((pause) -> pause.content().source() == source)
            .toList();
        PauseSet.Stored added = create(messages, by, source,
                (duration != null) ? this.clock.millis() + duration.toMillis() : Long.MAX_VALUE);
        change(messages, List.of(added), earlier, null);
        return added.toPause();
    }

    /**
     * Pause the group or the limit of a postponed message. A longer postponement stays in
     * force.
     */
    void postpone(StoredMessage message, String type, MessagePostponedException.Extent extent, long until) {
        MessageSelector messages = selectorOf(message, type, limitOf(type), extent);
        if (messages == null) {
            return;
        }
        List<PauseSet.Stored> earlier = known().of(messages)
            .stream()
            .filter((pause) -> pause.content().source() == PauseSet.Source.RECEIVER)
            .toList();
        PauseSet.Stored added = create(messages, PauseSet.BY_CHILD + message.receiver(), PauseSet.Source.RECEIVER,
                until);
        if (change(messages, List.of(added), earlier.stream().filter((known) -> known.until() <= until).toList(),
                message) && earlier.isEmpty()) {
            this.postponements.info(type, "Child {} has postponed the messages of {} until {}", message.receiver(),
                    messages, added.toPause().until());
        }
    }

    /**
     * Return the messages that wait with a postponed one, or {@code null} if there are
     * none.
     */
    public static @Nullable MessageSelector selectorOf(StoredMessage message, String type, @Nullable String limit,
            MessagePostponedException.Extent extent) {
        String group = (extent == MessagePostponedException.Extent.GROUP) ? MessageEncoder.groupOf(message) : null;
        return (group == null && extent != MessagePostponedException.Extent.LIMIT) ? null
                : new MessageSelector((limit == null) ? type : null, limit, group);
    }

    private PauseSet.Stored create(MessageSelector messages, String by, PauseSet.Source source, long until) {
        Limit limit = (messages.limit() != null) ? this.limits.get().byName().get(messages.limit()) : null;
        return new PauseSet.Stored(UUID.randomUUID().toString(),
                new PauseSet.Content(messages, (limit != null) ? limit.types() : List.of(), by, source),
                this.clock.millis(), until);
    }

    /** Remove the pauses with a selector, and return whether there were any. */
    public boolean resume(MessageSelector messages) {
        List<PauseSet.Stored> pauses = find(messages);
        return !pauses.isEmpty() && change(messages, List.of(), pauses, null);
    }

    /** Read the pauses with a selector, which another member may just have changed. */
    private List<PauseSet.Stored> find(MessageSelector messages) {
        List<PauseStore.Row> rows = this.store.get()
            .pauses()
            .find(Lane.groupKey(messages.group()), current().of(messages).stream().map(PauseSet.Stored::id).toList(),
                    this.clock.millis());
        return new PauseSet(rows.stream().map(MessagePauses::decode).toList()).of(messages);
    }

    /** Reading all pauses after each change would be quadratic. */
    private boolean change(MessageSelector messages, List<PauseSet.Stored> added, List<PauseSet.Stored> removed,
            @Nullable StoredMessage postponed) {
        boolean stored = this.store.get()
            .pauses()
            .change(Lane.groupKey(messages.group()), added.stream().map(MessagePauses::encode).toList(),
                    removed.stream().map(PauseSet.Stored::id).sorted().toList(), postponed);
        if (stored) {
            synchronized (this) {
                Change change = new Change(added, removed, Time.nanos());
                this.changes.add(change);
                this.last = this.last.with(change);
            }
        }
        return stored;
    }

    private static PauseStore.Row encode(PauseSet.Stored pause) {
        return new PauseStore.Row(pause.id(), ValueJson.PLAIN.write(pause.content(), PauseSet.Content.class),
                pause.since(), pause.until());
    }

}
