/**
 * Cluster membership and messaging between nodes. {@link HazelcastCluster} is the entry
 * point.
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>A lease of 1 s would expire if its renewal were queued for 1 s. Voting messages
 * therefore have their own queue, and wait behind at most 256 KB on the connection.</li>
 * <li>Hazelcast takes many seconds to report a lost message. Later messages are therefore
 * sent after 0.25 s (votes) or 3 s, and may overtake it.</li>
 * <li>A node's response indicates whether it runs the hub. Otherwise a hub that runs on
 * only some nodes would wait for the others to form a quorum, and count them as lost when
 * they leave.</li>
 * <li>A Hazelcast member that runs out of memory notifies no listeners, so its state is
 * also polled ten times per second.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast.delivery;

import org.jspecify.annotations.NullMarked;
