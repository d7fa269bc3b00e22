/**
 * <b>What does a hub need around it?</b> Ports to the cluster and to what it stores, and
 * a few things that every room uses. Hazelcast and JDBC are behind them.
 *
 * <p>
 * <b>The cluster</b>
 * <ul>
 * <li>{@link Cluster}: nodes, and messages between them</li>
 * <li>{@link MemberDirectory}: where members find each other first</li>
 * <li>{@link Arbiter}: says who votes, from outside the cluster</li>
 * <li>{@link QuorumGuard}: keeps the maps from being written by too few</li>
 * <li>{@link HostAddress}, {@link MachineMark}: which machine this is</li>
 * </ul>
 *
 * <p>
 * <b>The registry</b>
 * <ul>
 * <li>{@link RegistryMap}: the map that all nodes share</li>
 * <li>{@link RegistryStore}: keeps it when all members end</li>
 * <li>{@link NotStoredException}, {@link RefusedRowsException}: when it does not</li>
 * </ul>
 *
 * <p>
 * <b>States</b>
 * <ul>
 * <li>{@link StateStore}, {@link StateClaim}, {@link StoredState}: one entry for each
 * child</li>
 * <li>{@link DurableStates}: keeps them when all members end</li>
 * </ul>
 *
 * <p>
 * <b>Time and words</b>
 * <ul>
 * <li>{@link MonotonicClock}, {@link Polling}, {@link StartupWait}: clock, short waits,
 * and the wait at the start of an application</li>
 * <li>{@link HubStartException}: what keeps an application from starting, and what
 * helps</li>
 * <li>{@link FailureText}, {@link LogRateLimiter}, {@link Suggestion}: what to say of
 * failures and misspelt words</li>
 * <li>{@link EscapingLogger}, {@link LogText}: text of users forges no lines of the
 * log</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Nothing of ours leaves the choice of a thread to the JDK or to Hazelcast: on one or
 * two processors each answer would start a platform thread.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.runtime;

import org.jspecify.annotations.NullMarked;
