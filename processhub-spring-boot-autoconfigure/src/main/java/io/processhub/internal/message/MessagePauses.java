package io.processhub.internal.message;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

import io.processhub.MessagePause;
import io.processhub.MessagePostponedException;
import io.processhub.MessageSelector;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.LogThrottle;
import io.processhub.internal.protocol.LimitMessage.Limit;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.PauseStore;
import io.processhub.internal.store.SharedRequests;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.time.Time;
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
     */
    private static final long VALIDITY = Duration.ofMillis(500).toNanos();

    public static final String IGNORED = "Some members run an earlier version of ProcessHub, which ignores pauses. Their children still receive these messages.";

    private final Supplier<MessageStore> store;

    private final InstantSource clock;

    private final Supplier<ClusterLimits> limits;

    private final SharedRequests<Boolean, PauseSet> reads = new SharedRequests<>((_) -> load());

    private final LogThrottle postponements = new LogThrottle(log);

    private final AtomicReference<Snapshot> snapshot = new AtomicReference<>(
            new Snapshot(PauseSet.NONE, "", Time.nanos() - VALIDITY));

    private record Snapshot(PauseSet pauses, String fingerprint, long readAt) {
    }

    MessagePauses(Supplier<MessageStore> store, InstantSource clock, Supplier<ClusterLimits> limits) {
        this.store = store;
        this.clock = clock;
        this.limits = limits;
    }

    private Snapshot last() {
        return Objects.requireNonNull(this.snapshot.get());
    }

    /** Describe the first pauses of the last read, without blocking. */
    public List<String> describe(int limit) {
        Instant now = this.clock.instant();
        return known().list()
            .stream()
            .filter((pause) -> pause.until() == null || pause.until().isAfter(now))
            .sorted(Comparator.comparing((pause) -> pause.messages().group() != null))
            .limit(limit)
            .map((pause) -> "The messages of " + pause.messages() + " are paused by " + pause.by()
                    + ((pause.until() != null) ? " until " + pause.until() : "") + ".")
            .toList();
    }

    /** Return the result of the last read, without blocking. */
    PauseSet known() {
        return last().pauses();
    }

    PauseSet current() {
        Snapshot last = last();
        return (Time.nanos() - last.readAt() < VALIDITY) ? last.pauses() : read();
    }

    /** Read the pauses. Concurrent calls share a query. */
    public PauseSet read() {
        return this.reads.execute(true, 0);
    }

    private PauseSet load() {
        long begin = Time.nanos();
        long now = this.clock.millis();
        PauseStore rows = this.store.get().pauses();
        Snapshot last = last();
        String fingerprint = rows.fingerprint(now);
        PauseSet pauses = fingerprint.equals(last.fingerprint()) ? last.pauses()
                : new PauseSet(rows.list(now).stream().map(MessagePauses::decode).toList());
        this.snapshot.accumulateAndGet(new Snapshot(pauses, fingerprint, begin),
                (known, next) -> (next.readAt() - known.readAt() >= 0) ? next : known);
        return pauses;
    }

    private static PauseSet.Stored decode(PauseStore.Row row) {
        Object content = Objects.requireNonNull(ValueJson.PLAIN.readLeniently(row.json(), PauseSet.Content.class));
        return new PauseSet.Stored(row.id(), (PauseSet.Content) content, row.since(), row.until());
    }

    boolean holds(Flow flow) {
        return holds(current(), flow.type(), flow.lane().groupKey());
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
        List<PauseSet.Stored> earlier = read().of(messages)
            .stream()
            .filter((pause) -> pause.content().source() == source)
            .toList();
        return add(messages, by, source,
                (duration != null) ? this.clock.millis() + duration.toMillis() : Long.MAX_VALUE, earlier);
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
        MessagePause pause = add(messages, "child " + message.receiver(), PauseSet.Source.RECEIVER, until,
                earlier.stream().filter((known) -> known.until() <= until).toList());
        if (earlier.isEmpty()) {
            this.postponements.info(type, "Child {} has postponed the messages of {} until {}", message.receiver(),
                    messages, pause.until());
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

    private MessagePause add(MessageSelector messages, String by, PauseSet.Source source, long until,
            List<PauseSet.Stored> replaced) {
        Limit limit = (messages.limit() != null) ? this.limits.get().byName().get(messages.limit()) : null;
        PauseSet.Stored pause = new PauseSet.Stored(UUID.randomUUID().toString(),
                new PauseSet.Content(messages, (limit != null) ? limit.types() : List.of(), by, source),
                this.clock.millis(), until);
        change(List.of(new PauseStore.Row(pause.id(), ValueJson.PLAIN.write(pause.content(), PauseSet.Content.class),
                pause.since(), until)), replaced);
        return pause.toPause();
    }

    /** Remove the pauses with a selector, and return whether there were any. */
    public boolean resume(MessageSelector messages) {
        List<PauseSet.Stored> pauses = read().of(messages);
        if (!pauses.isEmpty()) {
            change(List.of(), pauses);
        }
        return !pauses.isEmpty();
    }

    private void change(List<PauseStore.Row> added, List<PauseSet.Stored> removed) {
        this.store.get().pauses().change(added, removed.stream().map(PauseSet.Stored::id).sorted().toList());
        read();
    }

}
