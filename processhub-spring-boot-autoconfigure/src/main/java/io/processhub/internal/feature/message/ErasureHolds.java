package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.time.Time;

/**
 * Holds back the messages that are being erased, and knows which of them have begun on
 * this member. Otherwise work that keeps sending its next message would outrun an
 * erasure. A hold only delays messages, and expires unless it is renewed. Thread-safe;
 * only {@link #tryBegin} may block.
 */
public final class ErasureHolds {

    public static final Duration VALIDITY = Duration.ofSeconds(10);

    /**
     * A turn that has outlasted more erasures reads each message again before it begins.
     */
    private static final int MAX_REMEMBERED = 100;

    private final Map<String, Hold> holds = new ConcurrentHashMap<>();

    private final Map<ChildKey, OpenTurn> turns = new ConcurrentHashMap<>();

    /** What an erasure selects. */
    public interface Selection {

        /**
         * Return whether a child ID or the name of a sender is that of a selected entity.
         */
        boolean hasEntity(String child);

        /** Return whether a context is that of a selected entity's compensation. */
        default boolean hasOrigin(String context) {
            String origin = StoredOrigin.in(context);
            return origin != null && hasEntity(origin);
        }

        /** Return whether messages are selected, given the hash of their group. */
        boolean hasMessages(String sender, String receiver, String groupKey);

        /** Return whether a message or its compensation is selected. */
        boolean concerns(StoredMessage message);

    }

    /** Begin or renew a hold, and return the work that can still store selected data. */
    List<ErasureMessage.UnfinishedWork> hold(String erasure, Selection selection) {
        this.holds.put(erasure, new Hold(selection, Time.after(VALIDITY)));
        List<ErasureMessage.UnfinishedWork> found = new ArrayList<>();
        this.turns.forEach((receiver, turn) -> {
            turn.outdate(selection)
                .forEach((message) -> found.add(new ErasureMessage.UnfinishedWork(receiver, message.id())));
            // The turn may yet activate its receiver.
            if (selection.hasEntity(receiver.value())) {
                found.add(new ErasureMessage.UnfinishedWork(receiver, ""));
            }
        });
        return found;
    }

    public void release(String erasure) {
        this.holds.remove(erasure);
    }

    /**
     * Return whether an entity is being erased, so that no background work may activate
     * it.
     */
    public boolean holds(ChildKey entity) {
        return anyMatch((selection) -> selection.hasEntity(entity.value()));
    }

    boolean holds(StoredMessage message) {
        return !this.holds.isEmpty() && (holds(message.sender(), message.receiver(), MessageEncoder.groupKeyOf(message))
                || anyMatch((selection) -> selection.hasOrigin(message.context())));
    }

    boolean holds(String sender, ChildKey receiver, String groupKey) {
        return anyMatch((selection) -> selection.hasMessages(sender, receiver.value(), groupKey));
    }

    private boolean anyMatch(Predicate<Selection> condition) {
        if (this.holds.isEmpty()) {
            return false;
        }
        this.holds.values().removeIf((hold) -> Time.hasPassed(hold.until()));
        return this.holds.values().stream().map(Hold::selection).anyMatch(condition);
    }

    /** Run a turn, from the read of its messages until their outcomes are stored. */
    <T> T during(ChildKey receiver, Supplier<T> turn) {
        this.turns.compute(receiver, (_, open) -> Objects.requireNonNullElseGet(open, OpenTurn::new).enter());
        try {
            return turn.get();
        }
        finally {
            this.turns.computeIfPresent(receiver, (_, open) -> open.leave() ? null : open);
        }
    }

    /**
     * Record that a message begins, unless an erasure may have changed it since its read.
     * @param unchanged compares a message with its row, and may block
     */
    boolean tryBegin(StoredMessage message, Predicate<StoredMessage> unchanged) {
        OpenTurn turn = this.turns.get(message.receiver());
        if (turn == null || !turn.tryBegin(message)) {
            return false;
        }
        // Any later hold finds the message, because it is recorded first.
        if (turn.remembersAll() || !holds(message) && unchanged.test(message)) {
            return true;
        }
        turn.settled(message);
        return false;
    }

    /** Record that the outcome of a message is stored. */
    void settled(StoredMessage message) {
        OpenTurn turn = this.turns.get(message.receiver());
        if (turn != null) {
            turn.settled(message);
        }
    }

    private record Hold(Selection selection, long until) {
    }

    /** The turns of one receiver. An ordinary one can overlap a limited one. */
    private static final class OpenTurn {

        private final List<StoredMessage> begun = new ArrayList<>();

        private final List<Selection> outdated = new ArrayList<>();

        private int count;

        synchronized OpenTurn enter() {
            this.count++;
            return this;
        }

        synchronized boolean leave() {
            return --this.count == 0;
        }

        /** Let no more selected messages begin, and return those that have. */
        synchronized List<StoredMessage> outdate(Selection selection) {
            if (remembersAll() && !this.outdated.contains(selection)) {
                this.outdated.add(selection);
            }
            return this.begun.stream().filter(selection::concerns).toList();
        }

        synchronized boolean remembersAll() {
            return this.outdated.size() < MAX_REMEMBERED;
        }

        synchronized boolean tryBegin(StoredMessage message) {
            for (Selection selection : this.outdated) {
                if (selection.concerns(message)) {
                    return false;
                }
            }
            return this.begun.add(message);
        }

        synchronized void settled(StoredMessage message) {
            this.begun.removeIf((other) -> other.id().equals(message.id()));
        }

    }

}
