package io.processhub.internal.feature.message.limit;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.support.background.ConnectionPressure;
import org.jspecify.annotations.Nullable;

/**
 * The members that share the limits, as this one sees them.
 *
 * @param connections this member's connections, without which a permit is wasted
 */
public record Members(MemberId self, View view, Cluster cluster, ConnectionPressure connections) {

    public interface View {

        List<Member> members();

        /** Return the members including this one, even if it only calls. */
        default List<Member> membersWithSelf() {
            return members();
        }

        /** Return whether every node has introduced its member. */
        boolean knowsAllNodes();

        /** Return the member that delivers a child's messages. */
        @Nullable MemberId responsibleFor(ChildKey receiver);

        /** Return whether this member may activate entities. */
        boolean isReady();

        /** Return whether this member begins no more background work. */
        boolean isLeaving();

    }

    Set<String> present() {
        return this.view.members().stream().map((member) -> member.id().value()).collect(Collectors.toSet());
    }

}
