package io.processhub.internal.feature.message.limit;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * The receivers of one lane that wait for a turn, and how far the lane has been read. It
 * has few receivers however long the lane is, because rows are read as turns need them.
 * Once a receiver needs another turn, all due rows are read first, so that receivers with
 * many messages hide no other.
 * <p>
 * This class performs no I/O and reads no clock. It is not thread-safe.
 */
final class LaneWindow {

    static final int MAX_RECEIVERS = 10_000;

    /** A page grows to this size while its rows are for receivers that already wait. */
    static final Size MAX_PAGE = Size.of("LaneWindow.MAX_PAGE", 5000);

    private static final long NEVER = Long.MAX_VALUE;

    private final Flow flow;

    /** Each receiver, and the nanosecond before which it is not offered a turn. */
    private final SequencedMap<ChildKey, Long> waiting = new LinkedHashMap<>(2);

    /** The position up to which the lane has been read. */
    private long cursor = -1;

    /**
     * Where the next read begins at the latest, because a row has been committed late.
     */
    private long rewind = NEVER;

    /** The millisecond from which the lane has unread due rows. */
    private long unreadFrom;

    private int turnsUntilRead;

    /** Whether a receiver has been added since the lane was last read to its end. */
    private boolean catchingUp;

    private int page = 1;

    private long usedAt;

    LaneWindow(Flow flow, long now) {
        this.flow = flow;
        this.unreadFrom = isIndexed() ? 0 : NEVER;
        this.usedAt = now;
    }

    Flow flow() {
        return this.flow;
    }

    private boolean isIndexed() {
        return !this.flow.lane().equals(Lane.NONE);
    }

    int size() {
        return this.waiting.size();
    }

    long usedAt() {
        return this.usedAt;
    }

    long unreadFrom() {
        return this.unreadFrom;
    }

    boolean isIdle(long millis) {
        return this.waiting.isEmpty() && this.unreadFrom > millis;
    }

    /** Record a row that has just been written, possibly behind the cursor. */
    void written(long time) {
        if (isIndexed()) {
            this.unreadFrom = Math.min(this.unreadFrom, time);
            this.rewind = Math.min(this.rewind, Lane.before(time));
        }
    }

    /** Record that a row exists, and return whether a read will find it. */
    boolean expect(long time) {
        boolean ahead = isIndexed() && Lane.before(time) >= Math.min(this.cursor, this.rewind);
        if (ahead) {
            this.unreadFrom = Math.min(this.unreadFrom, time);
        }
        return ahead;
    }

    boolean contains(ChildKey receiver) {
        return this.waiting.containsKey(receiver);
    }

    /** Add a receiver at the end, unless it is already waiting. */
    void add(ChildKey receiver, long notBefore) {
        this.waiting.putIfAbsent(receiver, notBefore);
        this.catchingUp = true;
    }

    /** Remove and return the first receiver that can have a turn now. */
    @Nullable ChildKey take(long now, Predicate<ChildKey> skipped) {
        for (Map.Entry<ChildKey, Long> entry : this.waiting.entrySet()) {
            ChildKey receiver = entry.getKey();
            if (now - entry.getValue() >= 0 && !skipped.test(receiver)) {
                this.waiting.remove(receiver);
                this.turnsUntilRead--;
                this.usedAt = now;
                return receiver;
            }
        }
        return null;
    }

    boolean isCatchingUp() {
        return this.catchingUp;
    }

    boolean isRoundOver() {
        return this.catchingUp || this.turnsUntilRead <= 0;
    }

    /** Return whether the next turn needs a read of at most the given number of rows. */
    boolean needsShortRead(int rows, long millis) {
        return canRead(millis) && this.page <= rows && (this.waiting.isEmpty() || isRoundOver());
    }

    boolean canRead(long millis) {
        return this.unreadFrom <= millis && this.waiting.size() < MAX_RECEIVERS;
    }

    /**
     * Begin a read for a number of new receivers. What is reported during it applies to
     * the next one.
     */
    FairQueue.Read beginRead(int wanted, long millis) {
        this.cursor = Math.min(this.cursor, this.rewind);
        this.rewind = NEVER;
        this.unreadFrom = NEVER;
        return new FairQueue.Read(this.flow, this.cursor, Math.max(wanted, this.page) + 1, wanted, millis);
    }

    /**
     * Apply the result of a read, and return whether a page of the largest size has had
     * no new receiver.
     * @param own whether a receiver has this window's type
     */
    boolean endRead(FairQueue.Read read, List<MessageStore.InLane> rows, Predicate<ChildKey> own, long now) {
        int used = 0;
        int added = 0;
        for (MessageStore.InLane row : rows) {
            // The next read cannot continue between equal positions.
            if (Lane.timeOf(row.position()) > read.millis()
                    || added >= read.wanted() && row.position() != this.cursor) {
                break;
            }
            added += (own.test(row.receiver()) && this.waiting.putIfAbsent(row.receiver(), now) == null) ? 1 : 0;
            this.cursor = row.position();
            used++;
        }
        long next = (used < rows.size()) ? Lane.timeOf(rows.get(used).position())
                : (rows.size() < read.limit()) ? NEVER : 0;
        this.unreadFrom = Math.min(this.unreadFrom, next);
        if (next > read.millis()) {
            this.cursor = Math.max(this.cursor, Lane.before(read.millis() + 1));
            this.catchingUp = false;
        }
        this.page = (next == 0 && added < read.wanted()) ? Math.min(MAX_PAGE.get(), 8 * read.limit())
                : Math.max(1, used);
        this.turnsUntilRead = this.waiting.size();
        return added == 0 && used >= MAX_PAGE.get();
    }

    void readFailed() {
        this.unreadFrom = 0;
        this.catchingUp = false;
    }

}
