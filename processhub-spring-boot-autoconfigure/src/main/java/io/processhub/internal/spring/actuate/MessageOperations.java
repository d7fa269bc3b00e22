package io.processhub.internal.spring.actuate;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.HubMessage;
import io.processhub.MessagePause;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.protocol.Withdrawal;
import io.processhub.internal.feature.message.AttemptNote;
import io.processhub.internal.feature.message.GroupBacklogs;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.util.StringUtils;

/**
 * Lists, retries and discards the stored messages of a hub for an operator.
 */
public final class MessageOperations {

    private static final String NO_MATCH = "No dead letter matched. Errors that management.endpoint.processhub.show-values hides are not searched; filter those by receiver or method.";

    private static final String MAY_BE_RUNNING = "The message is not attempted again, but an attempt that has begun may still take effect.";

    private static final Size BATCH = Size.of("MessageOperations.BATCH", 100);

    private static final int MAX_PER_REQUEST = 100_000;

    private final OperatedHub hub;

    private final boolean interrupts;

    /**
     * Create an instance.
     * @param interrupts whether discarding a running message interrupts its method
     */
    public MessageOperations(OperatedHub hub, boolean interrupts) {
        this.hub = hub;
        this.interrupts = interrupts;
    }

    public MessageOperations(OperatedHub hub) {
        this(hub, false);
    }

    /** Apply the request parameter {@code interrupt}. */
    public MessageOperations interrupting(@Nullable String given) {
        return new MessageOperations(this.hub, Query.flag("interrupt", given));
    }

    /**
     * Some messages, and the value of {@code after} for the next page if there is one.
     */
    public record Page(List<Row> messages, @Nullable String next) implements OperationResponseBody {
    }

    /**
     * One message. Its propagated context is left out, because that identifies a user.
     *
     * @param slot where a named message is stored, or {@code null} if the ID is enough to
     * find it
     * @param args the sanitized arguments as JSON text, if they can be shown
     * @param compensation whether the message has an {@code onFailure} message
     * @param errorSummary the error without the application's values, which is never
     * masked
     * @param cause what the message is waiting for; {@link MessageWait} describes the
     * remaining components
     */
    public record Row(String id, @Nullable String slot, StoredMessage.Status state, String sender, String receiver,
            String method, StateView.Status argsStatus, @Nullable String args, boolean compensation, Instant sentAt,
            Instant dueAt, int attempts, @Nullable String error, @Nullable String group, HubMessage.Priority priority,
            @Nullable String errorSummary, MessageWait.Cause cause, @Nullable Instant nextAttemptAt,
            @Nullable String blockedBy, MessagePauseOperations.@Nullable Row pause, @Nullable String limit) {

        static Row of(StoredMessage message, MessageWait waiting, SanitizedValues values) {
            StoredMessage.Invocation call = message.call();
            SanitizedJson shown = argsOf(message, values);
            MessagePause pause = waiting.pause();
            return new Row(message.id(), message.isNamed() ? message.originalSlot() : null, message.status(),
                    message.sender(), call.receiver(), call.method(), shown.status(), shown.text(),
                    message.compensation() != null, Instant.ofEpochMilli(message.sentAt()),
                    Instant.ofEpochMilli(message.readyAt()), message.attempts(), shown.error(message.error(), values),
                    MessageEncoder.groupOf(message), MessageEncoder.priorityOf(message), summaryOf(message),
                    waiting.cause(), waiting.nextAttemptAt(), waiting.blockedBy(),
                    (pause != null) ? MessagePauseOperations.rowOf(pause) : null, waiting.limit());
        }

    }

    private static SanitizedJson argsOf(StoredMessage message, SanitizedValues values) {
        return SanitizedJson.of("args", message.call().args().getBytes(StandardCharsets.UTF_8), values);
    }

    private static @Nullable String summaryOf(StoredMessage message) {
        AttemptNote note = AttemptNote.find(message);
        return (note != null) ? note.text() : null;
    }

    public Page list(Query query, SanitizedValues values) {
        String given = Objects.toString(query.state(), "dead");
        StoredMessage.Status status = Stream.of(StoredMessage.Status.values())
            .filter((known) -> known.name().equalsIgnoreCase(given))
            .findFirst()
            .orElseThrow(() -> Query.invalid("state", given, "pending, dead or compensated", ""));
        Predicate<StoredMessage> filter = selected(query.type(), null, query.group())
            .and(matching(query.search(), values));
        MessageStore.Page page = guarded(() -> (query.id() != null)
                ? new MessageStore.Page(
                        store().listTo(query.key(), status, query.pageSize()).stream().filter(filter).toList(), null)
                : store().list(status, query.afterOrFirst().isEmpty() ? null : query.after(), query.pageSize(),
                        filter));
        List<MessageWait> waits = guarded(() -> this.hub.hub().messages().inspector().explain(page.messages()));
        return new Page(IntStream.range(0, waits.size())
            .mapToObj((i) -> Row.of(page.messages().get(i), waits.get(i), values))
            .toList(), page.next());
    }

    /**
     * The groups with the largest and the oldest backlogs, and how many groups have one.
     */
    public record Groups(int count, List<GroupBacklogs.Row> largest,
            List<GroupBacklogs.Row> oldest) implements OperationResponseBody {
    }

    public Groups groups(Query query) {
        if (this.hub.hub().isCallOnly()) {
            throw RejectedRequestException
                .conflict("This member only calls, and does not count the backlog. Send the request to a worker.");
        }
        GroupBacklogs.Ranking ranking = guarded(() -> this.hub.hub()
            .messages()
            .groups()
            .rank((type) -> query.type() == null || type.equals(query.type()), query.pageSize()));
        return new Groups(ranking.groups(), ranking.largest(), ranking.oldest());
    }

    private Predicate<StoredMessage> selected(@Nullable String type, @Nullable String limit, @Nullable String group) {
        MessageDelivery delivery = this.hub.hub().messages();
        List<String> limited = (limit != null) ? delivery.limits().typesOf(limit) : null;
        return (message) -> (type == null || type.equals(delivery.typeOf(message.receiver())))
                && (limited == null || limited.contains(delivery.typeOf(message.receiver())))
                && (group == null || group.equals(MessageEncoder.groupOf(message)));
    }

    /**
     * Discard the pending messages that match all given filters, including delayed ones,
     * without sending their compensations.
     */
    public Object discardPending(@Nullable String type, @Nullable String limit, @Nullable String group,
            @Nullable String search, SanitizedValues values) {
        Map<String, @Nullable String> filters = new LinkedHashMap<>();
        filters.put("type", type);
        filters.put("limit", limit);
        filters.put("group", group);
        filters.put("search", search);
        filters.values().removeIf(Objects::isNull);
        if (filters.isEmpty() || !filters.values().stream().allMatch(StringUtils::hasText)) {
            throw Query.invalid("type, limit, group, search", filters.isEmpty() ? "not set" : "blank",
                    "at least one filter", "");
        }
        MessageDelivery delivery = this.hub.hub().messages();
        long begin = delivery.now();
        Predicate<StoredMessage> filter = selected(type, limit, group).and((message) -> message.sentAt() <= begin)
            .and(matching(search, values));
        this.hub.hub().logRequest("discard the pending messages that match " + filters);
        return guarded(() -> {
            long count = 0;
            String after = null;
            do {
                MessageStore.Page page = store().list(StoredMessage.Status.PENDING, after, BATCH.get(), filter);
                requestInterrupts(page.messages());
                List<StoredMessage> discarded = page.messages().isEmpty() ? List.of()
                        : store().discardUnlocked(page.messages(), delivery.now());
                discarded.forEach(delivery.incidents()::discarded);
                if (!discarded.isEmpty()) {
                    delivery.cancellations().announce(Withdrawal.ANY);
                }
                count += discarded.size();
                after = page.next();
            }
            while (after != null && count < MAX_PER_REQUEST);
            return Map.of("count", count, "more", after != null);
        });
    }

    /** Give a dead letter a new series of attempts. */
    public Object retry(@Nullable String id) {
        StoredMessage message = require(id, null);
        if (message.status() != StoredMessage.Status.DEAD) {
            throw RejectedRequestException.conflict("message '" + id + "': cannot be retried because "
                    + ((message.status() == StoredMessage.Status.PENDING)
                            ? "it is still pending; the hub retries it automatically"
                            : "its onFailure message has been sent, and only one of the two may take effect"));
        }
        commit("retry", message, (delivery) -> delivery.commit(revival(message)));
        return Map.of("retrying", message.id());
    }

    /**
     * Delete a message in any state, without sending its compensation. An attempt that
     * has begun may still commit.
     */
    public Object discard(@Nullable String id, @Nullable String slot) {
        StoredMessage message = require(id, slot);
        if (message.status() == StoredMessage.Status.PENDING) {
            commit("discard", message, (delivery) -> {
                requestInterrupts(List.of(message));
                return store().discard(message, delivery.now());
            });
            this.hub.hub().messages().incidents().discarded(message);
            this.hub.hub().messages().cancellations().announce(Withdrawal.ANY);
            return Map.of("discarded", message.id(), "hint", MAY_BE_RUNNING);
        }
        commit("discard", message, (delivery) -> delivery.commit(List.of(new MessageChange.Consume(message))));
        this.hub.hub().messages().incidents().discarded(message);
        return Map.of("discarded", message.id());
    }

    /** Precedes the discard, after which the operator could not repeat the request. */
    private void requestInterrupts(List<StoredMessage> messages) {
        if (this.interrupts && !messages.isEmpty()) {
            store().requestInterrupts(messages);
        }
    }

    private static List<MessageChange> revival(StoredMessage dead) {
        MessageChange consume = new MessageChange.Consume(dead);
        MessageChange send = new MessageChange.Send(dead.as(StoredMessage.Status.PENDING, 0, null));
        return (dead.compensation() != null) ? List.of(new MessageChange.Require(dead), consume, send)
                : List.of(consume, send);
    }

    /**
     * Matches the error as this operator sees it, because a search would otherwise reveal
     * hidden values.
     */
    private static Predicate<StoredMessage> matching(@Nullable String search, SanitizedValues values) {
        if (search == null) {
            return (_) -> true;
        }
        List<String> words = List.of(search.strip().toLowerCase(Locale.ROOT).split("\\s+"));
        return (message) -> {
            String error = argsOf(message, values).error(message.error(), values);
            String text = String
                .join(" ", message.call().receiver(), message.call().method(), Objects.toString(error, ""),
                        Objects.toString(summaryOf(message), ""))
                .toLowerCase(Locale.ROOT);
            return words.stream().allMatch(text::contains);
        };
    }

    public Object retryAll(@Nullable String search, SanitizedValues values) {
        return changeAll("retry", search, values, MessageOperations::revival, (_) -> {
        });
    }

    public Object discardAll(@Nullable String search, SanitizedValues values) {
        return changeAll("discard", search, values, (dead) -> List.of(new MessageChange.Consume(dead)),
                this.hub.hub().messages().incidents()::discarded);
    }

    private Object changeAll(String action, @Nullable String search, SanitizedValues values,
            Function<StoredMessage, List<MessageChange>> change, Consumer<StoredMessage> onChanged) {
        if (search != null && search.isBlank()) {
            throw Query.invalid("search", "blank",
                    "some words, or no such parameter to " + action + " all dead letters", "");
        }
        this.hub.hub()
            .logRequest(action + " all dead letters" + ((search != null) ? " that match '" + search + "'" : ""));
        // A retried message may fail and be listed again during this request.
        Set<String> seen = new HashSet<>();
        Predicate<StoredMessage> filter = matching(search, values).and((dead) -> !seen.contains(dead.id()));
        return guarded(() -> {
            long count = 0;
            String after = null;
            do {
                MessageStore.Page page = store().list(StoredMessage.Status.DEAD, after, BATCH.get(), filter);
                page.messages().forEach((dead) -> seen.add(dead.id()));
                List<StoredMessage> changed = commitEach(page.messages(), change);
                changed.forEach(onChanged);
                count += changed.size();
                after = page.next();
            }
            while (after != null && seen.size() < MAX_PER_REQUEST);
            return (count == 0 && search != null) ? Map.of("count", count, "more", false, "hint", NO_MATCH)
                    : Map.of("count", count, "more", after != null);
        });
    }

    /**
     * Commit changes together, or singly if one of their messages no longer exists.
     * Return the changed messages.
     */
    private List<StoredMessage> commitEach(List<StoredMessage> messages,
            Function<StoredMessage, List<MessageChange>> change) {
        MessageDelivery delivery = this.hub.hub().messages();
        return (messages.isEmpty() || delivery.commit(messages.stream().map(change).flatMap(List::stream).toList()))
                ? messages : messages.stream().filter((message) -> delivery.commit(change.apply(message))).toList();
    }

    private StoredMessage require(@Nullable String id, @Nullable String slot) {
        String given = Query.required("id", id, "the ID of a message");
        List<String> slots = (slot != null) ? List.of(slot, slot + StoredMessage.RUNNING, given) : List.of(given);
        // The slot of a named message may hold its replacement by now.
        return guarded(() -> slots.stream()
            .flatMap((location) -> Stream.ofNullable(store().find(location)))
            .filter((message) -> message.id().equals(id))
            .findFirst())
            .orElseThrow(() -> RejectedRequestException.notFound("message '" + id
                    + "': not found. It may have been delivered, replaced or discarded. A pending named message also needs its 'slot'."));
    }

    private void commit(String action, StoredMessage message, Predicate<MessageDelivery> change) {
        this.hub.hub()
            .logRequest(action + " message " + message.id() + " (" + message.call().method() + " of "
                    + message.receiver() + ")");
        if (!guarded(() -> change.test(this.hub.hub().messages()))) {
            throw RejectedRequestException
                .conflict("message '" + message.id() + "': was delivered or changed during this request");
        }
    }

    private MessageStore store() {
        return this.hub.hub().messages().requireDatabase().messages();
    }

    static <T> T guarded(Supplier<T> work) {
        try {
            return work.get();
        }
        catch (IllegalArgumentException | ProcessHubException ex) {
            throw ex;
        }
        catch (RuntimeException ex) {
            throw new ProcessHubException("The database of the messages is unavailable: " + FailureText.withRoot(ex),
                    ex);
        }
    }

}
