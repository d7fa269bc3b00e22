package io.processhub.internal.cluster.transport;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.core.protocol.Message;

/**
 * Provides the list of the cluster's nodes (Hazelcast instances) and messaging between
 * them.
 */
public interface Cluster {

    /**
     * Start listening. The listener receives the current nodes immediately and after
     * every change. It may be called on any thread and must not block.
     */
    void open(Listener listener);

    /** Stop listening. Messages to this node are dropped from now on. */
    void close();

    /** Return the name of this node, which no later one has. */
    String node();

    /** Return whether a node, even one that only calls, is not known to have left. */
    boolean mayHaveNode(String node);

    /** Return the address on which this node listens, as {@code host:port}. */
    String address();

    /** Return the IP address of {@link #address()}. */
    InetAddress inetAddress();

    /**
     * Return the time that all nodes share. It comes from the oldest node, and does not
     * jump when that node's wall clock is adjusted.
     */
    Instant time();

    /**
     * Return the configured peers if this node is still alone, or an empty list if it has
     * reached a peer or has none configured. Does not block.
     */
    List<String> unreachedPeers();

    /**
     * Return the nodes from which nothing has arrived for several seconds, and how long
     * each has been silent. Does not block.
     */
    Map<String, Duration> silentNodes();

    /**
     * Send messages to nodes, which may include this one. Returns immediately. Messages
     * may be lost, but those that reach a node arrive in the order in which they were
     * sent.
     * @param mail the messages for each node, which are sent as one batch if possible
     */
    void send(Map<String, List<Message>> mail);

    /** Send one message to one node. */
    void send(String node, Message message);

    /**
     * Remove a node from the cluster, on all nodes. It may rejoin.
     */
    void remove(String node);

    /** Stop listing a node that has removed this one. */
    void forget(String node);

    /** Specify what this node does while the cluster is split. */
    void prefer(MergePreference preference);

    /**
     * Return whether all messages to other nodes, except votes, have been delivered or
     * abandoned.
     */
    boolean isIdle();

    /** Return how long the slowest node has recently taken to acknowledge messages. */
    Duration roundTrip();

    /**
     * Return whether this node is rejoining a cluster and has not merged its maps yet. It
     * sends no messages until then.
     */
    boolean isMerging();

    /** Return whether this node only calls the children of other nodes. */
    boolean isCallOnly();

    /** Return the small texts that the members of this hub share. */
    SharedTexts texts();

    /** Receives cluster events. */
    interface Listener {

        /**
         * Called when the set of nodes has changed.
         * @param self this node
         * @param nodes all nodes, oldest first, except other nodes that only call
         */
        void nodesChanged(String self, List<String> nodes);

        /** Called when any node has joined or left, including one that only calls. */
        default void anyNodeChanged(String self, List<String> nodes) {
        }

        /**
         * Called when map partitions start or finish migrating to nodes that have joined.
         * Map operations are slow during the migration. This is only a hint, which may
         * arrive late or not at all.
         */
        void repartitioning(boolean on);

        /** Called when a message for this hub has arrived. */
        void received(Message message);

        /**
         * Called when a message to another node could not be delivered, because the node
         * does not exist or its hub no longer listens. Not every lost message is
         * reported.
         */
        void undelivered(Message message);

        /** Called when no hub with the same ID listens on the given node. */
        void absent(String node);

        /**
         * Called when this node has dropped out of the cluster although its JVM is still
         * running. No further messages arrive.
         */
        void ended(String reason);

    }

}
