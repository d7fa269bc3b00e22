package io.processhub.internal.spring.actuate;

import java.util.Comparator;
import java.util.List;
import java.util.Map;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.status.BusyChild;

/**
 * The children and entities that have had the most work with calls, messages and
 * callbacks in about the last minute.
 *
 * @param busiest the ranking by the share of the time
 * @param mostCalled the ranking by calls per second
 * @param unresponsive the members whose children are missing, because they have not
 * responded
 */
public record BusiestChildren(List<Row> busiest, List<Row> mostCalled, List<String> unresponsive) {

    /** Describes a {@link BusyChild}. */
    public record Row(String id, String member, double callsPerSecond, double timeShare, int queued) {
    }

    public static BusiestChildren of(OperatedHub operated, Query query) {
        List<Member> all = operated.hub().members();
        MemberId selected = (query.member() != null) ? Query.member("member", query.member(), all) : null;
        List<Member> members = all.stream()
            .filter((member) -> selected == null || member.id().equals(selected))
            .toList();
        Map<MemberId, List<BusyChild>> reported = operated.hub().inspector().busiest(members);
        List<BusyChild> children = members.stream()
            .flatMap((member) -> reported.getOrDefault(member.id(), List.of()).stream())
            .toList();
        return new BusiestChildren(rank(children, BusyChild.BUSIEST_FIRST), rank(children, BusyChild.MOST_CALLED_FIRST),
                members.stream()
                    .map(Member::id)
                    .filter((id) -> !reported.containsKey(id))
                    .map(MemberId::value)
                    .toList());
    }

    private static List<Row> rank(List<BusyChild> children, Comparator<BusyChild> ranking) {
        return children.stream()
            .sorted(ranking)
            .limit(BusyChild.MAX_LISTED)
            .map((child) -> new Row(child.key().value(), child.member().value(), child.callsPerSecond(),
                    child.timeShare(), child.queued()))
            .toList();
    }

}
