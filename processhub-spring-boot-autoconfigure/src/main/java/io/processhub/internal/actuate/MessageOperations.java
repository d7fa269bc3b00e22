package io.processhub.internal.actuate;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.ProcessHubException;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.StoredMessage;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/** Lists, retries and discards the stored messages of a hub for an operator. */
public record MessageOperations(OperatedHub hub) {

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
     */
    public record Row(String id, @Nullable String slot, StoredMessage.Status state, String sender, String receiver,
            String method, StateView.Status argsStatus, @Nullable String args, boolean compensation, Instant sentAt,
            Instant dueAt, int attempts, @Nullable String error) {

        static Row of(StoredMessage message, SanitizedValues values) {
            StoredMessage.Invocation call = message.call();
            SanitizedJson shown = SanitizedJson.of("args", call.args().getBytes(StandardCharsets.UTF_8), values);
            return new Row(message.id(), message.isNamed() ? message.slot() : null, message.status(), message.sender(),
                    call.receiver(), call.method(), shown.status(), shown.text(), message.compensation() != null,
                    Instant.ofEpochMilli(message.sentAt()), Instant.ofEpochMilli(message.readyAt()), message.attempts(),
                    shown.error(message.error(), values));
        }

    }

    public Page list(Query query, SanitizedValues values) {
        String given = Objects.toString(query.state(), "dead");
        StoredMessage.Status status = Stream.of(StoredMessage.Status.values())
            .filter((known) -> known.name().equalsIgnoreCase(given))
            .findFirst()
            .orElseThrow(() -> Query.invalid("state", given, "pending, dead or compensated", ""));
        MessageStore.Page page = guarded(
                () -> store().list(status, query.afterOrFirst().isEmpty() ? null : query.after(), query.pageSize()));
        return new Page(page.messages().stream().map((message) -> Row.of(message, values)).toList(), page.next());
    }

    /** Give a dead letter a new series of attempts. */
    public Object retry(@Nullable String id) {
        StoredMessage message = require(id, null);
        if (message.status() != StoredMessage.Status.DEAD) {
            throw new RejectedRequestException(RejectedRequestException.CONFLICT,
                    "message '" + id + "': cannot be retried because "
                            + ((message.status() == StoredMessage.Status.PENDING)
                                    ? "it is still pending; the hub retries it automatically"
                                    : "its onFailure message has been sent, and only one of the two may take effect"));
        }
        commit("retry", message, List.of(new MessageChange.Consume(message),
                new MessageChange.Send(message.as(StoredMessage.Status.PENDING, 0, null))));
        return Map.of("retrying", message.id());
    }

    /** Delete a message in any state, without sending its compensation. */
    public Object discard(@Nullable String id, @Nullable String slot) {
        StoredMessage message = require(id, slot);
        commit("discard", message, List.of(new MessageChange.Consume(message)));
        return Map.of("discarded", message.id());
    }

    private StoredMessage require(@Nullable String id, @Nullable String slot) {
        if (id == null) {
            throw Query.invalid("id", "not set", "the ID of a message", "");
        }
        String location = (slot != null) ? slot : id;
        // The slot of a named message may hold its replacement by now.
        return guarded(() -> Optional.ofNullable(store().find(location))).filter((message) -> message.id().equals(id))
            .orElseThrow(() -> new RejectedRequestException(RejectedRequestException.NOT_FOUND, "message '" + id
                    + "': not found. It may have been delivered, replaced or discarded. A pending named message also needs its 'slot'."));
    }

    private void commit(String action, StoredMessage message, List<MessageChange> changes) {
        this.hub.localHub()
            .logRequest(action + " message " + message.id() + " (" + message.call().method() + " of "
                    + message.receiver() + ")");
        if (!guarded(() -> this.hub.localHub().messages().commit(changes))) {
            throw new RejectedRequestException(RejectedRequestException.CONFLICT,
                    "message '" + message.id() + "': was delivered or changed during this request");
        }
    }

    private MessageStore store() {
        return this.hub.localHub().messages().requireDatabase().messages();
    }

    private static <T> T guarded(Supplier<T> work) {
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
