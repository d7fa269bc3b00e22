package io.processhub.internal.message;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.message.limit.MessageLimits;
import io.processhub.internal.message.limit.Permits;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.LimitMessage.Limit;
import io.processhub.internal.runtime.RecentFailure;
import io.processhub.internal.runtime.Stall;
import io.processhub.internal.store.MessageStore.Due;
import org.jspecify.annotations.Nullable;

/**
 * Finds the receiver types whose due messages make no progress on this member. For each
 * type, it follows one message that polling has found, until any message of that type
 * runs or something explains the wait. Thread-safe.
 */
public final class MessageStalls {

    private final Receivers receivers;

    private final Inboxes inboxes;

    private final MessageLimits limits;

    private final Permits permits;

    private final Map<String, Waiting> waiting = new ConcurrentHashMap<>();

    private final Map<String, Integer> running = new ConcurrentHashMap<>();

    private final Set<String> progressed = ConcurrentHashMap.newKeySet();

    private final RecentFailure failure = new RecentFailure();

    private record Waiting(Due message, Stall stall) {
    }

    MessageStalls(Receivers receivers, Inboxes inboxes, MessageLimits limits, Permits permits) {
        this.receivers = receivers;
        this.inboxes = inboxes;
        this.limits = limits;
        this.permits = permits;
    }

    /** Choose at random, so that a message that has a reason to wait hides no other. */
    void found(List<Due> page, long now, Predicate<ChildKey> responsible) {
        Map<String, Due> chosen = new HashMap<>();
        int first = ThreadLocalRandom.current().nextInt(page.size() + 1);
        for (int i = 0; i < page.size(); i++) {
            Due message = page.get((first + i) % page.size());
            String type = this.inboxes.typeOf(message.receiver());
            if (message.retryAt() <= now && !this.waiting.containsKey(type) && !chosen.containsKey(type)
                    && responsible.test(message.receiver())) {
                chosen.put(type, message);
            }
        }
        chosen.forEach((type, message) -> this.waiting.put(type,
                new Waiting(message, new Stall("The due messages to the type '" + type + "'"))));
    }

    void progressed(ChildKey receiver) {
        this.progressed.add(this.inboxes.typeOf(receiver));
    }

    /** Record that a method runs until a future completes. */
    void runs(ChildKey receiver, CompletableFuture<?> end) {
        String type = this.inboxes.typeOf(receiver);
        this.running.merge(type, 1, Integer::sum);
        var _ = end
            .whenComplete((_, _) -> this.running.computeIfPresent(type, (_, count) -> (count > 1) ? count - 1 : null));
    }

    void failed(String cause) {
        this.failure.record(cause);
    }

    /**
     * Update the stalls. This method blocks.
     * @param excused whether a receiver is paused, or is no longer this member's
     * @param pollProblem why polling has not completed recently
     */
    public void check(Predicate<ChildKey> excused, @Nullable String pollProblem) {
        this.waiting.forEach((type, known) -> {
            try {
                if (this.progressed.remove(type) || this.running.containsKey(type)
                        || excused.test(known.message().receiver()) || isExplained(type, known)) {
                    known.stall().end();
                    this.waiting.remove(type);
                }
                else {
                    known.stall().continues(causeOf(known.message().receiver(), pollProblem));
                }
            }
            catch (RuntimeException ex) {
                known.stall().continues(FailureText.withRoot(ex));
            }
        });
    }

    private boolean isExplained(String type, Waiting known) {
        ChildKey receiver = known.message().receiver();
        String group = known.message().lane().groupKey();
        ChildMailbox mailbox = this.receivers.host().activeMailbox(receiver);
        Limit limit = this.limits.of(type);
        return mailbox != null && mailbox.isExecuting()
                || this.inboxes.pauses()
                    .known()
                    .holds(type, (limit != null) ? limit.name() : null, group, this.inboxes.now())
                || limit != null && (this.permits.isInUse(limit.name(), "")
                        || !group.isEmpty() && this.permits.isInUse(limit.name(), group))
                // The message may have been withdrawn, or be behind one that has to wait.
                || known.stall().isLong() && this.inboxes.next(receiver, Inboxes.SMALL_PAGE).messages().isEmpty();
    }

    private @Nullable String causeOf(ChildKey receiver, @Nullable String pollProblem) {
        if (!EntityKeys.isEntity(receiver) && this.receivers.host().activeMailbox(receiver) == null) {
            return "child " + receiver + " is not running";
        }
        return (pollProblem != null) ? pollProblem : this.failure.get();
    }

    /** Describe the current stalls, without blocking. */
    public List<String> problems() {
        return this.waiting.values()
            .stream()
            .map((known) -> known.stall().problem())
            .filter(Objects::nonNull)
            .sorted()
            .toList();
    }

}
