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
 */
public final class Members {

    private final MemberId self;

    private final View view;

    private final Cluster cluster;

    private final ConnectionPressure connections;

    /**
     * Create an instance.
     * @param connections this member's connections, without which a permit is wasted
     */
    public Members(MemberId self, View view, Cluster cluster, ConnectionPressure connections) {
        this.self = self;
        this.view = view;
        this.cluster = cluster;
        this.connections = connections;
    }

    public MemberId self() {
        return this.self;
    }

    public View view() {
        return this.view;
    }

    public Cluster cluster() {
        return this.cluster;
    }

    public ConnectionPressure connections() {
        return this.connections;
    }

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
