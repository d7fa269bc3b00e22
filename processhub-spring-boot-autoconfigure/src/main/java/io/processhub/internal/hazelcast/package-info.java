/**
 * Configures and starts the Hazelcast member, and lets it find other members. Start with
 * {@link HazelcastMember}. The subpackages contain the maps ({@code map}), messaging
 * ({@code delivery}), serialization ({@code wire}) and all uses of Hazelcast's non-public
 * classes ({@code bridge}).
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>Members use a dedicated port. On a port that is shared with clients, one
 * unresponsive member can keep the others from sending heartbeats.</li>
 * <li>{@code ReplicatedMap} is not used, because it can lose entries permanently after
 * crashes. Each hub maintains its own view instead.</li>
 * <li>An operation on a record whose partition owner has died waits until that node is
 * removed. The event loop therefore never waits for an operation, and each operation has
 * a timeout.</li>
 * <li>The secret is part of the cluster name, because Hazelcast Community checks nothing
 * else before it admits a member. A later handshake would give no protection, because
 * every admitted member can write to the maps.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast;

import org.jspecify.annotations.NullMarked;
