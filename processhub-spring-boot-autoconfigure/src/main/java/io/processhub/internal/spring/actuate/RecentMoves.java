package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import org.jspecify.annotations.Nullable;

/**
 * Retains the last {@value #MAX_MOVES} moves in a hub that this member has observed,
 * including moves between other members. This class is thread-safe.
 */
final class RecentMoves {

    static final int MAX_MOVES = 1000;

    private static final int MAX_DEPARTED_MEMBERS = 100;

    private final InstantSource clock;

    private final Deque<Entry> newestFirst = new ArrayDeque<>();

    /** The moves whose children have not yet reported that they are running. */
    private final Map<ChildKey, Entry> arriving = new HashMap<>();

    /** The time at which each departed member left. */
    private final Map<MemberId, Instant> left = new LinkedHashMap<>();

    RecentMoves(InstantSource clock) {
        this.clock = clock;
    }

    /** A move and, once known, its duration. */
    private static final class Entry {

        private final ProcessHubEvent.ChildMoved move;

        private final Instant at;

        private @Nullable Duration took;

        Entry(ProcessHubEvent.ChildMoved move, Instant at) {
            this.move = move;
            this.at = at;
        }

        MovePage.Move shown() {
            return new MovePage.Move(this.move.key().value(), this.move.from().value(), this.move.to().value(), this.at,
                    this.move.reason(), this.move.promoted(), this.move.role(), this.move.epoch(),
                    (this.took != null) ? this.took.toMillis() : null);
        }

    }

    synchronized void onEvent(ProcessHubEvent.MemberLeft event) {
        this.left.put(event.member().id(), this.clock.instant());
        if (this.left.size() > MAX_DEPARTED_MEMBERS) {
            this.left.remove(this.left.keySet().iterator().next());
        }
    }

    synchronized void onEvent(ProcessHubEvent.ChildMoved event) {
        Entry entry = new Entry(event, this.clock.instant());
        this.newestFirst.addFirst(entry);
        if (event.promoted()) {
            entry.took = Duration.between(since(entry), entry.at);
        }
        else {
            this.arriving.put(event.key(), entry);
        }
        if (this.newestFirst.size() > MAX_MOVES) {
            Entry oldest = this.newestFirst.removeLast();
            this.arriving.remove(oldest.move.key(), oldest);
        }
    }

    /**
     * Record the duration of a move. This event is published only on the destination
     * member.
     */
    synchronized void onEvent(ProcessHubEvent.ChildStarted event) {
        Entry entry = this.arriving.get(event.key());
        if (entry != null && entry.move.epoch() == event.epoch()) {
            this.arriving.remove(event.key());
            entry.took = Duration.between(since(entry), this.clock.instant());
        }
    }

    /**
     * Return the time from which a move's duration is measured. For a takeover, this is
     * when the loss of the child's old member was detected.
     */
    private Instant since(Entry entry) {
        return (entry.move.reason() == ProcessHubEvent.MoveReason.TAKEOVER)
                ? this.left.getOrDefault(entry.move.from(), entry.at) : entry.at;
    }

    /** Return the most recent matching moves, newest first. */
    synchronized List<MovePage.Move> list(Predicate<ProcessHubEvent.ChildMoved> condition, int limit) {
        return this.newestFirst.stream()
            .filter((entry) -> condition.test(entry.move))
            .limit(limit)
            .map(Entry::shown)
            .toList();
    }

}
