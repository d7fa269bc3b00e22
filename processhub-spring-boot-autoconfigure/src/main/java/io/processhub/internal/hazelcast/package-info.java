/**
 * <b>The Hazelcast member:</b> how it is configured, finds others and starts. Its maps
 * are in {@code hazelcast.map}, messages in {@code hazelcast.delivery}, and their bytes
 * in {@code hazelcast.wire}.
 *
 * <p>
 * <b>Configuration</b>
 * <ul>
 * <li>{@link HazelcastConfigs}, {@link HazelcastSettings}: a member of our own, or what
 * the application's own needs</li>
 * <li>{@link HazelcastRequirements}: is that there?</li>
 * <li>{@link MapProtection}, {@link MapQuorum}: writes only while enough nodes are
 * together</li>
 * <li>{@link WireFactory}: makes what Hazelcast reads</li>
 * </ul>
 *
 * <p>
 * <b>Start</b>
 * <ul>
 * <li>{@link HazelcastMember}, {@link MemberContext}: a member of our own</li>
 * <li>{@link HazelcastBackups}: are all backups there?</li>
 * <li>{@link MemberLog}: what it logs</li>
 * </ul>
 *
 * <p>
 * <b>Finding others</b>
 * <ul>
 * <li>{@link HazelcastDiscovery}, {@link DirectoryStrategy}: in a directory</li>
 * <li>{@link LocalMembers}: on this machine</li>
 * <li>{@link MemberPortProbe}, {@link ClusterSecret}: who is let in</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Members have a port of their own. On the one that they share with clients, one
 * member that does not answer can keep the others from sending heartbeats.</li>
 * <li>There is no {@code ReplicatedMap}: it loses entries for good after crashes. Each
 * hub has its own view instead.</li>
 * <li>A call for a row whose owner is dead waits until the node is removed. So the loop
 * awaits none, and each has a time limit.</li>
 * <li>The secret is part of the name of the cluster, which is all that Hazelcast
 * Community compares before it takes a member in. A handshake after that would protect
 * nothing: whoever is in can write the maps.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast;

import org.jspecify.annotations.NullMarked;
