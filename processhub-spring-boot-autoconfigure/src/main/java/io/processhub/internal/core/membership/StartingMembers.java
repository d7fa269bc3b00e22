package io.processhub.internal.core.membership;

import java.util.Map;
import java.util.TreeMap;

import io.processhub.Member;

/**
 * Marks the cordon that a member has until its application is ready, so that operators
 * can tell it from their own. No decision depends on the mark. It travels as a label,
 * which is removed before an application sees the member.
 */
public final class StartingMembers {

    private static final String LABEL = "processhub.starting";

    private StartingMembers() {
    }

    /** Return a copy of a member with or without the mark. */
    public static Member marked(Member member, boolean starting) {
        Map<String, String> labels = new TreeMap<>(member.labels());
        labels.compute(LABEL, (_, _) -> starting ? "true" : null);
        return new Member(member.id(), member.node(), member.name(), member.weight(), labels, member.status(),
                member.application(), member.place());
    }

    /** Return a member with only its own labels. */
    public static Member unmarked(Member member) {
        return member.labels().containsKey(LABEL) ? marked(member, false) : member;
    }

    public static boolean isStarting(Member member) {
        return member.status() == Member.Status.CORDONED && member.labels().containsKey(LABEL);
    }

}
