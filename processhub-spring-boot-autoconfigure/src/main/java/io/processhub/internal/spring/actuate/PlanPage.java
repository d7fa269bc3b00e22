package io.processhub.internal.spring.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.processhub.Change;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Plan;
import org.jspecify.annotations.Nullable;

/**
 * A page of the moves that a membership or weight change would cause.
 *
 * @param children the total number of children
 * @param moving the number of children that would move
 * @param stopping the number of children that would be left without a running replica
 * @param quorum the effect on the quorum
 * @param gains the number of children that each member would gain
 * @param losses the number of children that each member would lose
 * @param moves the moves on this page, sorted by child ID
 * @param next the value of {@code after} for the next page, or {@code null} on the last
 * page
 * @param unresponsive the silent members, which can neither hand over nor receive
 * children, and whose active entities are not counted
 */
public record PlanPage(int children, int moving, int stopping, QuorumEffect quorum, Map<String, Integer> gains,
        Map<String, Integer> losses, List<Move> moves, @Nullable String next, List<String> unresponsive) {

    /** What a change does to the quorum. A member that only calls cannot tell. */
    public enum QuorumEffect {

        KEPT, LOST, UNKNOWN

    }

    /** A child that would move. */
    public record Move(String id, List<String> from, List<String> to) {

        static Move of(Plan.Move move) {
            return new Move(move.key().value(), values(move.from()), values(move.to()));
        }

        private static List<String> values(List<MemberId> members) {
            return members.stream().map(MemberId::value).toList();
        }

    }

    public static PlanPage of(OperatedHub hub, Query query) {
        int limit = query.pageSize();
        List<Member> members = hub.hub().members();
        List<ChildRecord> children = hub.operations().children();
        Plan plan = hub.hub().ownership().plan(query.change(members), members, children);
        QuorumEffect quorum = quorumEffect(hub, plan.change(), members);
        List<Plan.Move> rest = plan.moves()
            .stream()
            .filter((move) -> move.key().value().compareTo(query.afterOrFirst()) > 0)
            .toList();
        List<Move> page = rest.stream().limit(limit).map(Move::of).toList();
        return new PlanPage(plan.children(), plan.moves().size(), stopping(plan, children, quorum), quorum,
                names(plan.gains()), names(plan.losses()), page, (rest.size() > limit) ? page.getLast().id() : null,
                hub.silentMembers());
    }

    private static QuorumEffect quorumEffect(OperatedHub hub, Change change, List<Member> members) {
        int remaining = (int) change.applyTo(members).stream().filter((member) -> !member.isLeaving()).count();
        if (!(change instanceof Change.Leave) || remaining == 0) {
            return QuorumEffect.KEPT;
        }
        return hub.hub()
            .inspector()
            .isQuorumAfterLeave(remaining)
            .map((kept) -> kept ? QuorumEffect.KEPT : QuorumEffect.LOST)
            .orElse(QuorumEffect.UNKNOWN);
    }

    private static int stopping(Plan plan, List<ChildRecord> children, QuorumEffect quorum) {
        Map<ChildKey, Integer> unreplaced = plan.moves()
            .stream()
            .filter((move) -> move.to().isEmpty())
            .collect(Collectors.toMap(Plan.Move::key, (move) -> move.from().size()));
        return (int) children.stream()
            .filter((row) -> !row.isPaused() && !row.claims().isEmpty())
            .filter((row) -> quorum == QuorumEffect.LOST
                    || unreplaced.getOrDefault(row.key(), 0) == row.claims().size())
            .count();
    }

    private static Map<String, Integer> names(Map<MemberId, Integer> counts) {
        Map<String, Integer> names = new LinkedHashMap<>();
        counts.forEach((member, count) -> names.put(member.value(), count));
        return names;
    }

}
