package io.processhub.internal.runtime;

import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.processhub.internal.protocol.Message;

/** Port to the cluster: which nodes there are, and messages between them. */
public interface Cluster {

    /**
     * Begins to listen. The listener hears of the nodes at once and after every change,
     * from any thread, and must not block.
     */
    void open(Listener listener);

    /** Stops listening; messages to this node are dropped from now on. */
    void close();

    /** Address this node listens on, {@code host:port}. */
    String address();

    /**
     * Return the time that all nodes share: that of the oldest node, which does not step
     * with its wall clock.
     */
    Instant time();

    /**
     * Return the peers that this node was told to join while it is alone; empty if it has
     * reached one or was given none. Does not block.
     */
    List<String> unreachedPeers();

    /**
     * Sends messages to nodes, this one included. Returns at once; messages may be lost.
     * Those to one node arrive in the order in which they were sent, if they arrive.
     * @param mail what goes to each node, together if possible
     */
    void send(Map<String, List<Message>> mail);

    /** Sends one message to one node. */
    default void send(String node, Message message) {
        send(Map.of(node, List.of(message)));
    }

    /**
     * Has the cluster go on without a node that this one hears and others do not. It may
     * join again. Of use on the eldest node only; elsewhere this node alone does without
     * it.
     */
    void remove(String node);

    /**
     * Whether all messages to other nodes have arrived, but for votes, or are given up.
     */
    boolean isIdle();

    /** Hears what happens in the cluster. */
    interface Listener {

        /**
         * The cluster consists of these nodes now, eldest first; {@code self} is this
         * one, {@code protocol} the least number of the protocol that one of them knows.
         */
        void nodesChanged(String self, List<String> nodes, int protocol);

        /**
         * Nodes have come, and parts of the maps are on their way to them, which makes
         * calls to those slow; or no more. A hint: it may come late, or not at all.
         */
        void repartitioning(boolean on);

        /** A message for this hub arrived. */
        void received(Message message);

        /**
         * A message that was sent to another node has reached nobody: there is no such
         * node, or no hub listens there any more. Not every message that is lost is
         * reported.
         */
        void undelivered(Message message);

        /** No hub of the same id listens on that node. */
        void absent(String node);

        /**
         * This node fell out of the cluster while its JVM lives on, for this reason; no
         * message comes any more.
         */
        void ended(String reason);

    }

}
