package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.LongSummaryStatistics;

import io.processhub.MessagePostponedException;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;

/**
 * Decides the order of messages and the result of a failure. This class performs no I/O
 * and reads no clock.
 */
public final class DeliveryRules {

    /** A receiver that postpones by no time must not occupy a processor. */
    private static final Duration MIN_POSTPONEMENT = Duration.ofMillis(100);

    private DeliveryRules() {
    }

    public static Duration delayOf(MessagePostponedException postponed) {
        return Collections.max(List.of(postponed.delay(), MIN_POSTPONEMENT));
    }

    /**
     * Order the result of {@link MessageStore#next}. A delayed message follows those that
     * were sent before it was due. The result ends where an unread message could belong.
     */
    public static List<StoredMessage> order(List<StoredMessage> page, int limit) {
        List<StoredMessage> sorted = new ArrayList<>(page);
        sorted.sort(Comparator.comparingLong(StoredMessage::dueAt));
        if (sorted.isEmpty() || sorted.getFirst().dueAt() > 0
                || sorted.getFirst().dueAt() == sorted.getLast().dueAt()) {
            // Messages of one kind need no merging.
            return sorted.subList(0, Math.min(limit, sorted.size()));
        }
        Deque<StoredMessage> prompt = new ArrayDeque<>();
        Deque<StoredMessage> delayed = new ArrayDeque<>();
        sorted.forEach((message) -> ((message.dueAt() == 0) ? prompt : delayed).add(message));
        // An unread message without a delay may precede the rows from this one on.
        int unread = (prompt.size() < limit) ? page.size() : page.indexOf(prompt.getLast());
        List<StoredMessage> ordered = new ArrayList<>();
        while (ordered.size() < Math.min(limit, page.size())) {
            StoredMessage next = delayed.stream()
                .filter((due) -> prompt.isEmpty() || due.dueAt() < prompt.getFirst().sentAt()
                        && page.indexOf(due) < unread && prompt.stream().noneMatch((own) -> precedes(own, due, page)))
                .findFirst()
                .orElseGet(prompt::getFirst);
            ((next.dueAt() == 0) ? prompt : delayed).remove(next);
            ordered.add(next);
        }
        return ordered;
    }

    /**
     * Return the senders whose ordered messages may overtake a delayed one of their own,
     * because the page is full of delayed messages that were stored late.
     */
    static List<String> sendersInDoubt(List<StoredMessage> page, List<StoredMessage> ordered, int limit) {
        if (page.size() <= limit) {
            return List.of();
        }
        LongSummaryStatistics delayed = page.stream()
            .mapToLong(StoredMessage::dueAt)
            .filter((dueAt) -> dueAt != 0)
            .summaryStatistics();
        return ordered.stream()
            .filter((message) -> delayed.getCount() >= limit && message.dueAt() == 0
                    && message.sentAt() > delayed.getMax())
            .map(StoredMessage::sender)
            .distinct()
            .toList();
    }

    /** Fill the places of a sender's messages with its actual first ones. */
    static List<StoredMessage> replace(List<StoredMessage> ordered, String sender, List<StoredMessage> first) {
        Iterator<StoredMessage> own = first.iterator();
        List<StoredMessage> result = new ArrayList<>();
        for (StoredMessage message : ordered) {
            if (!message.sender().equals(sender)) {
                result.add(message);
            }
            else if (own.hasNext()) {
                result.add(own.next());
            }
        }
        return result;
    }

    /** Only the rows of one sender are in the order of their times. */
    private static boolean precedes(StoredMessage prompt, StoredMessage delayed, List<StoredMessage> page) {
        return prompt.sender().equals(delayed.sender())
                && (prompt.sentAt() <= delayed.dueAt() || page.indexOf(prompt) < page.indexOf(delayed));
    }

    /** Return the changes that make a message a dead letter and send its compensation. */
    public static List<MessageChange> bury(StoredMessage message, String cause, long now) {
        StoredMessage compensation = MessageEncoder.compensationOf(message, cause, now);
        List<MessageChange> changes = new ArrayList<>(List.of(new MessageChange.Consume(message),
                new MessageChange.Send(message
                    .as((compensation != null) ? StoredMessage.Status.COMPENSATED : StoredMessage.Status.DEAD,
                            message.attempts() + 1, cause)
                    .withNote(message.note()))));
        if (compensation != null) {
            changes.add(new MessageChange.Send(compensation));
        }
        return changes;
    }

}
