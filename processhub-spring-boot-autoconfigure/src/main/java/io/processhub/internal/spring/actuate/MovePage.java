package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent.ChildMoved;
import io.processhub.ProcessHubEvent.MoveReason;
import io.processhub.Role;
import io.processhub.internal.core.key.EntityKeys;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * The most recent moves that this member has observed since it started, newest first.
 *
 * @param migration the migration strategy, which applies to all moves except takeovers
 * @param rangeMove the last move of the requested entity's range, as its holder reports
 * it
 * @param unresponsive that holder, if it is silent
 */
public record MovePage(String migration, List<Move> moves, @Nullable Move rangeMove, List<String> unresponsive) {

    /**
     * One move of a child.
     *
     * @param at the time at which this member learned of the move
     * @param reason {@code TAKEOVER} from a lost member, {@code DRAIN} from a leaving
     * member, otherwise {@code PLAN}
     * @param promoted whether a standby became the active replica
     * @param role the role of the replica that has moved
     * @param tookMillis the milliseconds until the child ran again. A takeover is timed
     * from when the loss of the old member was detected, and any other move from when the
     * new member claimed the child. Unless a standby was promoted, only the new member
     * knows this value, and it is {@code null} until the child runs
     */
    public record Move(String id, String from, String to, Instant at, MoveReason reason, boolean promoted, Role role,
            long epoch, @Nullable Long tookMillis) {
    }

    public static MovePage of(OperatedHub hub, RecentMoves moves, Query query) {
        boolean ofChild = StringUtils.hasText(query.id()) && hub.hub().isAlive();
        List<String> unresponsive = (ofChild && EntityKeys.isEntity(query.key()))
                ? hub.silentHolders(List.of(query.key())) : List.of();
        return new MovePage(hub.config().strategies().getOrDefault("migration", ""),
                moves.list((move) -> isOf(query, move), query.pageSize()),
                (ofChild && unresponsive.isEmpty()) ? rangeMoveOf(hub, query.key()) : null, unresponsive);
    }

    private static @Nullable Move rangeMoveOf(OperatedHub hub, ChildKey key) {
        return hub.hub()
            .inspector()
            .findArrival(key)
            .map((move) -> new Move(key.value(), move.from().value(), move.to().value(),
                    Instant.ofEpochMilli(move.at()), move.reason(), false, Role.ACTIVE, move.epoch(), null))
            .orElse(null);
    }

    private static boolean isOf(Query query, ChildMoved move) {
        String member = query.member();
        return (query.id() == null || query.id().equals(move.key().value()))
                && (member == null || Query.isNamed(member, move.from()) || Query.isNamed(member, move.to()));
    }

}
