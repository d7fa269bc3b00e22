package io.processhub.internal.cluster.discovery;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * An external directory, such as a service registry, in which members find each other
 * before they are connected. Implementations are thread-safe, and a lookup may block
 * until the directory responds.
 */
public interface MemberDirectory {

    /**
     * Return the known addresses on which members listen, without resolving host names.
     * The list may include this member and members that are down. If the directory does
     * not respond, the previous result is returned.
     */
    List<InetSocketAddress> members();

    /**
     * Return whether the members of this application are, or will be, listed in the
     * directory. Otherwise, they could never find each other through it.
     */
    boolean listsThisApplication();

    /**
     * Publish the address of this member, which now listens, unless something else
     * registers it.
     */
    default void register(InetSocketAddress self) {
    }

}
