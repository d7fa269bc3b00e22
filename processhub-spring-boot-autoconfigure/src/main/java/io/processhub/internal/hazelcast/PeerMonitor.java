package io.processhub.internal.hazelcast;

import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Supplier;

import com.hazelcast.cluster.MembershipAdapter;
import com.hazelcast.cluster.MembershipEvent;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Logs a warning if this member has the addresses of other members (its peers) but
 * reaches none of them. Such a member looks healthy, but under the {@code divergence}
 * strategy it runs a second copy of every child. As a {@link Supplier}, this class
 * returns the peers that the most recent search tried.
 */
final class PeerMonitor extends MembershipAdapter implements Supplier<List<String>> {

    private static final Logger log = EscapingLogger.of(PeerMonitor.class);

    private volatile List<String> peers = List.of();

    private boolean warned;

    /**
     * Whether this member has ever been connected to a peer. From then on this class does
     * not warn, because the hub itself logs the members that leave.
     */
    private boolean reached;

    @Override
    public List<String> get() {
        return this.peers;
    }

    void searching(List<String> peers) {
        this.peers = List.copyOf(peers);
    }

    /** Called after each attempt to join or to find another cluster. */
    synchronized void searched(MemberNode node) {
        if (node.clusterSize() > 1) {
            reached();
        }
        else if (node.isJoined() && !this.reached && !this.warned && !this.peers.isEmpty()) {
            this.warned = true;
            log.warn(
                    "Member {} has reached none of its peers {}. It forms a cluster of its own and keeps trying. This is"
                            + " expected for the first member to start; otherwise check processhub.cluster.join, DNS, the"
                            + " firewall, and that all members have the same cluster name and secret.{}",
                    ListedMembers.format(node.address().getHost(), node.address().getPort()), this.peers,
                    isOnLoopback(node) ? " This member listens on loopback, which other machines cannot reach:"
                            + " see processhub.cluster.bind-address." : "");
        }
    }

    private static boolean isOnLoopback(MemberNode node) {
        try {
            return node.address().getInetAddress().isLoopbackAddress();
        }
        catch (UnknownHostException ex) {
            return false;
        }
    }

    @Override
    public synchronized void memberAdded(MembershipEvent event) {
        if (!event.getMember().localMember()) {
            reached();
        }
    }

    private void reached() {
        if (this.warned && !this.reached) {
            log.info("This member has now reached its peers.");
        }
        this.reached = true;
    }

}
