package io.processhub.internal.spring.actuate;

import java.util.Set;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.member.hub.HubInspector;

/** Names the status of a member for operators. */
final class MemberStatus {

    private static final String STARTING = "STARTING";

    private MemberStatus() {
    }

    /**
     * Return {@code UNREACHABLE} for a silent member, {@code STARTING} for one that is
     * cordoned only until its application is ready, and otherwise its own status.
     */
    static String of(Member member, Set<MemberId> silent, HubInspector inspector) {
        if (silent.contains(member.id())) {
            return Query.UNREACHABLE;
        }
        return inspector.isStarting(member.id()) ? STARTING : member.status().name();
    }

}
