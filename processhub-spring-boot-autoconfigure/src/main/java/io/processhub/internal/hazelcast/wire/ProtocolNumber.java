package io.processhub.internal.hazelcast.wire;

import java.util.Collection;
import java.util.Map;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;

/**
 * Announces and compares {@link Message#PROTOCOL}. A cluster has the number of its oldest
 * member that announces one, so of two different members, the one that arrives second has
 * to leave.
 */
public final class ProtocolNumber {

    /** The number of this version of ProcessHub. */
    public static final String OWN = String.valueOf(Message.PROTOCOL);

    /** The member attribute that announces the number. */
    public static final String ATTRIBUTE = "processhub.protocol-number";

    private static final String ACTION = "Stop all members before you start a version of ProcessHub with another protocol number.";

    private ProtocolNumber() {
    }

    /**
     * Make a member announce the number when it joins. Even a member that runs no hub
     * must do so, because it stores a share of the maps.
     */
    public static void announce(Config config) {
        config.getMemberAttributeConfig().setAttribute(ATTRIBUTE, OWN);
    }

    /** Return whether a member announces another number than the local one. */
    public static boolean differs(Member member, Member local) {
        return conflict(member.getAttributes(), local.getAttributes()) != null;
    }

    /**
     * Reject the request of a member to join the local member's cluster if their numbers
     * differ.
     * @throws IllegalStateException with the message that both members log
     */
    public static void admit(Map<String, String> joining, Member local) {
        String conflict = conflict(joining, local.getAttributes());
        if (conflict != null) {
            throw new IllegalStateException(conflict + " " + ACTION);
        }
    }

    /**
     * Check that the local member has the number of the cluster that it has joined.
     * @param members all members, oldest first
     * @throws HubStartException if it does not
     */
    public static void require(Collection<Member> members, Member local) {
        String conflict = conflictWith(members, local);
        if (conflict != null) {
            throw new HubStartException(conflict, ACTION);
        }
    }

    /**
     * Describe how the local member's number differs from that of its cluster, or return
     * {@code null} if they are equal.
     * @param members all members, oldest first
     */
    public static @Nullable String conflictWith(Collection<Member> members, Member local) {
        return members.stream()
            .map(Member::getAttributes)
            .filter((attributes) -> attributes.containsKey(ATTRIBUTE))
            .findFirst()
            .map((oldest) -> conflict(local.getAttributes(), oldest))
            .orElse(null);
    }

    private static @Nullable String conflict(Map<String, String> joining, Map<String, String> running) {
        String theirs = running.get(ATTRIBUTE);
        String own = joining.get(ATTRIBUTE);
        return (own == null || theirs == null || own.equals(theirs)) ? null : "A member with ProcessHub protocol " + own
                + " cannot join a cluster that uses protocol " + theirs + ".";
    }

}
