/**
 * Every use of Hazelcast's non-public classes. Hazelcast may change those in any release,
 * so check this package first when upgrading. An architecture test keeps them out of all
 * other packages.
 *
 * <ul>
 * <li>{@link Delivery} is a Hazelcast {@code Operation}. The public executor service
 * wakes one more thread on each side, which doubles the round-trip time.</li>
 * <li>{@link MemberNode} wraps {@code Node}. The public API cannot invoke an operation,
 * remove an unresponsive member, list or close connections, or inspect a member and
 * listen to its log before it has joined.</li>
 * <li>{@link MemberLauncher} replaces the joiners, because the public API cannot filter
 * the addresses that a member tries to join or report the outcome of a search. It also
 * installs the test kit's socket interceptor, which the Community edition would
 * ignore.</li>
 * <li>{@link TlsChannel} adds handlers to the pipelines of a connection, and
 * {@link MemberLauncher} installs them. The Community edition has no TLS and no public
 * way to wrap a connection.</li>
 * <li>{@link MapOperations} and {@link StateBatch} run entry processors. The public API
 * does not wait for the backups of a batch, and with one or two CPUs it starts a platform
 * thread for each response.</li>
 * <li>{@link InitialLoadService} is a Hazelcast service. The public API cannot turn off
 * the initial load of a map with a store.</li>
 * <li>{@link MapMergeService} decorates the merge of maps. The public API cannot keep one
 * map's failure from ending the merge of the others.</li>
 * <li>{@link HubMapMerge} sends the hubs' entries in a merge. The public API cannot
 * repeat a merge operation that has failed.</li>
 * <li>{@link MasterChangeListener} runs a task on Hazelcast's migration thread. No
 * property shortens that thread's sleep after the master has crashed.</li>
 * <li>{@link SteadyClock} extends Hazelcast's clock, which has no public interface.</li>
 * <li>{@link HazelcastInternals} recognizes partition threads, which the public API
 * cannot do.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast.bridge;

import org.jspecify.annotations.NullMarked;
