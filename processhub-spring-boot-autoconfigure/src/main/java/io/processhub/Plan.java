package io.processhub;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The moves that a change to the members of a hub would cause.
 *
 * @param change the hypothetical change
 * @param children the total number of children
 * @param moves the children that would move, sorted by ID
 * @see ProcessHubOperations#plan
 */
public record Plan(Change change, int children, List<Move> moves) {

    /** Create a plan with an unmodifiable copy of the moves. */
    public Plan {
        moves = List.copyOf(moves);
    }

    /**
     * The move of one child.
     *
     * @param key the child ID
     * @param from the members that would stop running the child
     * @param to the members that would run it instead, in order of preference; fewer than
     * in {@code from} if there are not enough members
     */
    public record Move(ChildKey key, List<MemberId> from, List<MemberId> to) {

        /** Create a move with unmodifiable copies of the lists. */
        public Move {
            from = List.copyOf(from);
            to = List.copyOf(to);
        }

    }

    /**
     * Return how many children each member would gain.
     * @return the counts by member, without members that would gain none
     */
    public Map<MemberId, Integer> gains() {
        return count(Move::to);
    }

    /**
     * Return how many children each member would lose.
     * @return the counts by member, without members that would lose none
     */
    public Map<MemberId, Integer> losses() {
        return count(Move::from);
    }

    private Map<MemberId, Integer> count(Function<Move, List<MemberId>> side) {
        Map<MemberId, Integer> counts = new LinkedHashMap<>();
        this.moves.forEach((move) -> side.apply(move).forEach((member) -> counts.merge(member, 1, Integer::sum)));
        return Collections.unmodifiableMap(counts);
    }

}
