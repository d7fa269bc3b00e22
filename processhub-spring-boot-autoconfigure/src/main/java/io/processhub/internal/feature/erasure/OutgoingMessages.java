package io.processhub.internal.feature.erasure;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ErasureSelector;
import io.processhub.HubNotRunningException;
import io.processhub.ProcessHubException;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.storage.store.ErasureStore;
import io.processhub.internal.storage.store.ErasureStore.MessageRow;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The messages from the selected entities to children that stay, which are due when an
 * erasure begins. Their receivers may depend on them, for example to complete a transfer,
 * so nothing is held back or erased until they have arrived. Later messages are not
 * awaited, because work that keeps sending would otherwise never end. Used by one thread.
 */
final class OutgoingMessages {

    private static final Logger log = EscapingLogger.of(OutgoingMessages.class);

    /** How many messages are examined for an obstacle after each search. */
    private static final int EXAMINED = 20;

    /** A method that has committed a part of its work has a provisional dead letter. */
    private static final Set<RowKind> UNDELIVERED = Set.of(RowKind.PENDING, RowKind.DEAD, RowKind.COMPENSATED);

    private final ErasureSelector selector;

    private final ErasureStore store;

    private final ErasureHost host;

    private final InstantSource clock;

    private final long start;

    /** The IDs of the awaited messages, once the first search has succeeded. */
    private @Nullable Set<String> awaited;

    private long progressedAt = Time.nanos();

    OutgoingMessages(ErasureSelector selector, ErasureStore store, ErasureHost host, InstantSource clock) {
        this.selector = selector;
        this.store = store;
        this.host = host;
        this.clock = clock;
        this.start = clock.millis();
    }

    /**
     * Wait until the messages have been delivered or withdrawn.
     * @throws ProcessHubException if one cannot be delivered
     */
    void awaitDelivery() {
        while (true) {
            String obstacle;
            try {
                List<MessageRow> remaining = findRemaining();
                if (remaining.isEmpty()) {
                    return;
                }
                obstacle = findObstacle(remaining);
            }
            catch (HubNotRunningException ex) {
                throw ex;
            }
            catch (RuntimeException ex) {
                obstacle = isStalled() ? "its messages could not be read: " + FailureText.withRoot(ex) : null;
            }
            if (obstacle != null) {
                throw new ProcessHubException(
                        "The erasure of " + this.selector + " has erased nothing, because " + obstacle);
            }
            Erasure.pause(this.selector);
        }
    }

    private boolean isStalled() {
        return Time.since(this.progressedAt).compareTo(Erasure.STALL_TIMEOUT) > 0;
    }

    private List<MessageRow> findRemaining() {
        Set<String> before = this.awaited;
        ErasureScope scope = new ErasureScope(this.selector);
        List<MessageRow> remaining = search(
                (before != null) ? (row) -> UNDELIVERED.contains(row.kind()) && before.contains(row.id())
                        : (row) -> row.kind() == RowKind.PENDING && row.dueAt() <= this.start && scope.isOutgoing(row));
        Set<String> ids = remaining.stream().map(MessageRow::id).collect(Collectors.toSet());
        if (!ids.equals(before)) {
            this.progressedAt = Time.nanos();
        }
        if (before == null && !ids.isEmpty()) {
            log.info("The erasure of {} waits for the delivery of due messages to children that stay (messages: {}).",
                    this.selector, ids.size());
        }
        this.awaited = ids;
        return remaining;
    }

    private List<MessageRow> search(Predicate<MessageRow> wanted) {
        List<MessageRow> few = this.store.findInSnapshot(this.selector, wanted);
        if (few != null) {
            return few;
        }
        Queue<MessageRow> many = new ConcurrentLinkedQueue<>();
        this.store.searchMessages(this.selector, (page) -> page.stream().filter(wanted).forEach(many::add));
        return List.copyOf(many);
    }

    /** Describe a message that is not worth a further wait, if there is one. */
    private @Nullable String findObstacle(List<MessageRow> remaining) {
        List<String> slots = remaining.stream()
            .sorted(Comparator.comparing((MessageRow row) -> row.kind() == RowKind.PENDING)
                .thenComparingLong(MessageRow::sequence))
            .limit(EXAMINED)
            .map(MessageRow::slot)
            .toList();
        for (Map.Entry<StoredMessage, MessageWait> entry : this.host.explain(slots).entrySet()) {
            StoredMessage message = entry.getKey();
            String subject = "the message " + message.id() + " from '" + message.sender() + "' to '"
                    + message.receiver() + "'";
            if (message.status() != StoredMessage.Status.PENDING) {
                return subject
                        + " has failed permanently. Check whether its receiver still needs it. A repeated erasure deletes it.";
            }
            if (isStalled() || outlastsTimeout(entry.getValue())) {
                return subject + " has not been delivered (cause: " + entry.getValue().cause()
                        + "). Have it delivered, discard it or erase its group, and then repeat the erasure.";
            }
        }
        return null;
    }

    private boolean outlastsTimeout(MessageWait wait) {
        Instant next = wait.nextAttemptAt();
        return (next != null) ? next.isAfter(this.clock.instant().plus(Erasure.STALL_TIMEOUT))
                : wait.cause() == MessageWait.Cause.PAUSE;
    }

}
