/**
 * <b>Nodes, and messages between them.</b>
 *
 * <p>
 * <b>Messages</b>
 * <ul>
 * <li>{@link HazelcastCluster}: sends and receives</li>
 * <li>{@link DeliveryQueues}, {@link DeliveryQueue}: keep their order, node by node</li>
 * <li>{@link DeliveryTimer}: gives up one that nobody confirms</li>
 * <li>{@link Delivery}, {@link Parcel}: take them there</li>
 * </ul>
 *
 * <p>
 * <b>Nodes</b>
 * <ul>
 * <li>{@link ClusterWatch}: who comes and goes</li>
 * <li>{@link PartitionWatch}: whether Hazelcast moves its maps</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>A lease of a second does not outlive a queue of a second. So votes have a way of
 * their own, and wait behind no more than 256 KB on the connection.</li>
 * <li>Hazelcast tells only after many seconds that a message is lost. So the next ones go
 * after a quarter of a second (votes) or three seconds, and may then overtake it.</li>
 * <li>A node answers that it does not run a hub. Otherwise a hub on some of the nodes
 * would wait for the others before it has a quorum, and count them as lost when they
 * leave.</li>
 * <li>A Hazelcast member that runs out of memory tells nobody, so its state is also
 * looked at ten times a second.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast.delivery;

import org.jspecify.annotations.NullMarked;
