package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import org.jspecify.annotations.Nullable;

/**
 * Retains the last {@value #MAX_MOVES} moves in a hub that this member has observed,
 * including moves between other members, and the departures that caused them. This class
 * is thread-safe.
 */
final class RecentMoves {

    static final int MAX_MOVES = 1000;

    private static final int MAX_DEPARTED_MEMBERS = 100;

    /** How long a loss needs attention, unless the member returns. */
    private static final Duration RECENT_LOSS = Duration.ofMinutes(5);

    private final InstantSource clock;

    private final Deque<Entry> newestFirst = new ArrayDeque<>();

    /** The moves whose children have not yet reported that they are running. */
    private final Map<ChildKey, Entry> arriving = new HashMap<>();

    private final Map<MemberId, Departure> left = new LinkedHashMap<>();

    RecentMoves(InstantSource clock) {
        this.clock = clock;
    }

    /** A member that has left or was lost, as it was last known. */
    private record Departure(Member member, Instant at) {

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
        this.left.put(event.member().id(), new Departure(event.member(), this.clock.instant()));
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
        Departure loss = this.left.get(entry.move.from());
        return (entry.move.reason() == ProcessHubEvent.MoveReason.TAKEOVER && loss != null) ? loss.at() : entry.at;
    }

    /**
     * Return the members that were lost recently, unless a later one has left from the
     * same address.
     */
    synchronized List<Member> recentLosses() {
        Instant since = this.clock.instant().minus(RECENT_LOSS);
        Map<String, Departure> latest = new TreeMap<>();
        this.left.values()
            .forEach((departure) -> latest.merge(departure.member().name(), departure,
                    BinaryOperator.maxBy(Comparator.comparing(Departure::at))));
        return latest.values()
            .stream()
            .filter((departure) -> !departure.member().isLeaving() && departure.at().isAfter(since))
            .map(Departure::member)
            .toList();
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
