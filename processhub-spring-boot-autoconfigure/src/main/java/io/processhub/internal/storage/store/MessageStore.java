package io.processhub.internal.storage.store;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import org.jspecify.annotations.Nullable;

/**
 * Finds and reschedules the messages of one hub. They are added and removed through
 * {@link TransactionalStore#commit}. Methods block, and are called concurrently.
 */
public interface MessageStore {

    /** Return the slot of a receiver's message with the given name. */
    String slotOf(ChildKey receiver, String name);

    Lane laneOf(String type, HubMessage.Priority priority, @Nullable String group);

    PauseStore pauses();

    default @Nullable StoredMessage find(String slot) {
        return findAll(List.of(slot)).stream().findFirst().orElse(null);
    }

    /**
     * Return the messages in one or more slots, in the order in which they were stored.
     */
    List<StoredMessage> findAll(List<String> slots);

    /**
     * Return whether a message is pending, and has not been replaced, canceled or
     * discarded. Concurrent calls share a query.
     */
    boolean exists(StoredMessage message);

    /**
     * Return the IDs of the running messages that have been canceled, replaced or
     * discarded, and whether to interrupt each. One that its own attempt has consumed
     * does not count.
     * @param running the {@linkplain StoredMessage#runningCopy() rows} of the attempts
     */
    Map<String, Boolean> findWithdrawn(List<StoredMessage> running);

    /** Request that the attempts of messages be interrupted once these are withdrawn. */
    void requestInterrupts(List<StoredMessage> messages);

    /**
     * Exchange a named message for its {@linkplain StoredMessage#runningCopy() running
     * copy}. Concurrent calls share a transaction.
     * @return {@code false} if the message no longer {@linkplain #exists exists}, or an
     * open transaction is replacing or canceling it
     */
    boolean start(StoredMessage message);

    /**
     * Remove a pending message from its inbox, and return whether it was there. An
     * attempt that has begun can still consume it.
     */
    boolean discard(StoredMessage message, long now);

    /** Discard the pending messages that no transaction has locked, and return them. */
    List<StoredMessage> discardUnlocked(List<StoredMessage> messages, long now);

    /**
     * Return a receiver's next due messages in the order of sending: up to the limit
     * without a delay, and as many delayed ones with the earliest times. Senders that
     * have a message awaiting a retry are left out. Concurrent calls with the same limit
     * share a query.
     */
    List<StoredMessage> next(ChildKey receiver, long now, int limit);

    /**
     * Like {@link #next}, but for one sender. This and the next three methods may scan
     * the receiver's whole inbox.
     */
    List<StoredMessage> nextFrom(ChildKey receiver, String sender, long now, int limit);

    /**
     * Return the sender of a receiver's first due message in a lane, leaving out those
     * that await a retry.
     */
    @Nullable String firstSender(ChildKey receiver, Lane lane, long now);

    /**
     * Return where each sender's due messages begin in each lane, oldest first, leaving
     * out the senders that await a retry.
     */
    List<Head> headsOf(ChildKey receiver, long now);

    /** Return the lanes of a receiver's due messages, oldest first. */
    List<Lane> lanesOf(ChildKey receiver, long now);

    /**
     * Read lanes with a shared query, and return one page for each. A page includes the
     * messages that are not due yet.
     */
    List<List<InLane>> readLanes(List<LaneRange> ranges);

    /** Return any message of a lane. */
    @Nullable StoredMessage findIn(Lane lane);

    /**
     * Return the ID of any due message from a sender to a receiver. The messages of a
     * caller outside a child count whatever their group. Concurrent calls share a query,
     * which may scan the inboxes.
     */
    @Nullable String findFrom(String sender, ChildKey receiver, long now);

    /** Count a receiver's due messages, up to a limit. */
    int countDue(ChildKey receiver, long now, int limit);

    /**
     * Record a failed or postponed attempt, unless the message no longer
     * {@linkplain #exists exists}. A running copy returns to its original slot if that is
     * not locked. The note is stored too.
     */
    void retryAt(StoredMessage message, long time, int attempts, String error);

    /**
     * Return the messages whose time has come, oldest first, beginning after one that was
     * returned earlier.
     */
    List<Due> findDue(long now, Due after, int limit);

    /**
     * Return the sum of the times and sequence numbers in a page of {@link #findDue},
     * without transferring its rows.
     */
    long checksumOfDue(long now, Due after, int limit);

    /**
     * Return messages in the order of their times, beginning after the cursor of an
     * earlier page.
     */
    default Page list(StoredMessage.Status status, @Nullable String after, int limit) {
        return list(status, after, limit, (_) -> true);
    }

    /**
     * List the messages that pass a filter. The search for a page is limited, so even an
     * empty page may have a successor.
     */
    Page list(StoredMessage.Status status, @Nullable String after, int limit, Predicate<StoredMessage> filter);

    /**
     * Return some messages to one receiver: the first pending ones, or the latest that
     * have failed.
     */
    List<StoredMessage> listTo(ChildKey receiver, StoredMessage.Status status, int limit);

    /**
     * Return the messages that can hold back others, in the order of sending and without
     * their contents. Each receiver has up to the limit of its first messages without a
     * delay, of its first due ones with a delay, and of those that await a retry.
     */
    List<StoredMessage> frontsOf(List<ChildKey> receivers, long now, int limit);

    /**
     * Like {@link #frontsOf}, but for the senders of some due messages to one receiver,
     * wherever those are in its inbox. The result includes those that are still there.
     * This method scans the inbox.
     */
    List<StoredMessage> frontsOfSenders(List<StoredMessage> messages, long now);

    /** Like {@link #findDue}, but return what determines the wait of each message. */
    List<Outline> outlineDue(long now, @Nullable Outline after, int limit);

    /** Like {@link #outlineDue}, but return the messages that have fallen due last. */
    List<Outline> outlineLatest(long now, int limit);

    /**
     * Read the messages that are still in their inboxes again, without their contents.
     */
    List<StoredMessage> refresh(List<StoredMessage> messages);

    /** Store the note of a dead letter. */
    void updateNote(StoredMessage deadLetter);

    Backlog backlog(long now);

    /**
     * Return the dead letters of {@link MessageChange.Begin} whose attempts are not known
     * to have ended, without their contents. Other lists show them as pending. There is
     * no query unless the last {@link #backlog} has found one.
     */
    List<StoredMessage> listProvisional();

    /**
     * Make provisional dead letters final, store their notes, and return those that this
     * call has changed.
     */
    List<StoredMessage> confirmDead(List<StoredMessage> deadLetters);

    /**
     * Look for a long snapshot, behind which the database keeps delivered messages. Reads
     * avoid them only while one thread calls this every second.
     */
    void checkSnapshots();

    /** Return the result of the last check, without blocking. */
    @Nullable LongSnapshot longSnapshot();

    /** What keeps the database from removing old rows, and at least how long it has. */
    record LongSnapshot(String holder, Duration age) {

        private static final Duration NOTEWORTHY = Duration.ofMinutes(1);

        /** Describe the snapshot if an operator should know about it. */
        public @Nullable String problem() {
            return (this.age.compareTo(NOTEWORTHY) < 0) ? null
                    : "PostgreSQL has kept old rows for at least " + this.age.toMinutes() + " min because of "
                            + this.holder
                            + ". Until that ends, tables grow, and rows that change often become slower to write.";
        }

    }

    /** A message whose time has come, although it may await a retry. */
    record Due(ChildKey receiver, long readyAt, long sequence, long retryAt, Lane lane) {

        /** Precedes all messages. */
        public static final Due START = new Due(ChildKey.of("start"), Long.MIN_VALUE, 0, 0, Lane.NONE);

    }

    /**
     * The first message of a sender in a lane, among those with or without a delay.
     *
     * @param order the message's time if it has a delay, and otherwise its sequence
     * number
     */
    record Head(String sender, Lane lane, boolean delayed, long order) {
    }

    /** A pending message without its contents, and its place in the order of sending. */
    record Outline(StoredMessage message, long sequence) {
    }

    /** The first messages of a lane after a position. */
    record LaneRange(Lane lane, long after, int limit) {
    }

    /** A pending message and its position in its lane. */
    record InLane(ChildKey receiver, long position) {
    }

    /** Some messages, and the cursor of the next page if there may be one. */
    record Page(List<StoredMessage> messages, @Nullable String next) {
    }

    /**
     * The messages that need attention. The counts stop at {@link #MAX_COUNT}.
     *
     * @param age how long the oldest due message has waited
     * @param overdue how long a message could have started and has not, which the store
     * itself does not know
     */
    record Backlog(int due, Duration age, int dead, Duration overdue) {

        public static final int MAX_COUNT = 10_000;

        public static final Backlog NONE = new Backlog(0, Duration.ZERO, 0, Duration.ZERO);

    }

}
