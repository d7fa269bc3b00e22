package io.processhub.internal.store;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reschedules the messages of one hub. They are added and removed through
 * {@link TransactionalStore#commit}. Methods block, and are called concurrently.
 */
public interface MessageStore {

    /** Return the slot of a receiver's message with the given name. */
    String slotOf(ChildKey receiver, String name);

    @Nullable StoredMessage find(String slot);

    /**
     * Return a receiver's next due messages: up to the limit without a delay, in the
     * order of sending, and as many delayed ones, in the order of their times. Senders
     * that have a message awaiting a retry are left out.
     */
    List<StoredMessage> next(ChildKey receiver, long now, int limit);

    /** Count a receiver's due messages, up to a limit. */
    int countDue(ChildKey receiver, long now, int limit);

    /** Record a failed attempt, unless the message has been removed. */
    void retryAt(StoredMessage message, long time, int attempts, String error);

    /** Return the messages whose receivers should be notified, longest waiting first. */
    List<Due> findDue(long now, int limit);

    /** Hide messages from {@link #findDue} until a time. They can still be delivered. */
    void postpone(List<String> slots, long until);

    /**
     * Return messages in the order of their times, beginning after the cursor of an
     * earlier page.
     */
    Page list(StoredMessage.Status status, @Nullable String after, int limit);

    Backlog backlog(long now);

    /** A message that is due. */
    record Due(String slot, ChildKey receiver, long readyAt) {
    }

    /** Some messages, and the cursor of the next page if there may be one. */
    record Page(List<StoredMessage> messages, @Nullable String next) {
    }

    /**
     * The messages that need attention. The counts stop at {@link #MAX_COUNT}.
     *
     * @param age how long the oldest due message has waited
     */
    record Backlog(int due, Duration age, int dead) {

        public static final int MAX_COUNT = 10_000;

        public static final Backlog NONE = new Backlog(0, Duration.ZERO, 0);

    }

}
