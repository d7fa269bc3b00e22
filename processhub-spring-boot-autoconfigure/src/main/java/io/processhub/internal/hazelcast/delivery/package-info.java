/**
 * Cluster membership and messaging between Hazelcast members, which the hub calls nodes.
 * {@link HazelcastCluster} is the entry point.
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>A lease of 1 s would expire if its renewal were queued for 1 s. Voting messages
 * therefore have their own queue, and wait behind at most 256 KB on the connection.</li>
 * <li>Hazelcast takes many seconds to report a lost message. If a message is not
 * acknowledged, the next ones are therefore sent anyway, after 0.25 s for votes and 3 s
 * otherwise. They may overtake the unacknowledged message.</li>
 * <li>An acknowledgment costs a packet and wakes two threads. A call and its reply
 * therefore acknowledge each other where possible ({@link DeliveryQueue}).</li>
 * <li>Messages are not handled on Hazelcast's I/O threads, although that would save a
 * thread switch. A contended lock would there delay leases and heartbeats.</li>
 * <li>A node's response indicates whether it runs the hub, because a hub may run on only
 * some nodes. Without this, the hub would wait for the other nodes to form a quorum, and
 * would count them as lost when they leave.</li>
 * <li>A Hazelcast member that runs out of memory notifies no listeners, so its state is
 * also polled ten times per second.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast.delivery;

import org.jspecify.annotations.NullMarked;
