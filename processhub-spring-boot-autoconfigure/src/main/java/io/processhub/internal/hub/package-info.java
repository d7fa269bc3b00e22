/**
 * <b>One member of a hub at work:</b> its loop, its life cycle, and what applications ask
 * of it. What is decided is up to {@code coordination}; this package carries it out.
 *
 * <p>
 * <b>Which thread runs what</b>
 * <ul>
 * <li>{@link HubLoop}, one platform thread, owns the state of the hub, decides, and never
 * blocks. Strategies are asked on it, so they must not block either.</li>
 * <li>Each child has a thread for its {@code run}: a virtual one, or a platform thread if
 * its type says that it computes ({@code child.Incarnation}).</li>
 * <li>Each call to a child has a thread of the same kind, by default one after the other
 * ({@code child.ChildMailbox}).</li>
 * <li>Whatever waits for a store or a bean has a virtual thread of its own, and so have
 * each answer to a caller and each source of children.</li>
 * <li>Listeners hear of events on one virtual thread, in their order
 * ({@code event.EventQueue}); hooks have theirs ({@code event.HookLine}).</li>
 * <li>Hazelcast's threads bring messages, and carry out commands to rows.</li>
 * <li>Time limits of calls, the measuring of load, and the watches (over children that do
 * not end, carriers, Hazelcast and the start of the application) have small platform
 * threads, so that they work while children compute.</li>
 * </ul>
 *
 * <p>
 * <b>The loop</b>
 * <ul>
 * <li>{@link HubLoop}, {@link LoopQueue}, {@link LoopLag}: the thread, what waits for it,
 * and how long</li>
 * <li>{@link EffectExecutor}: carries out effects</li>
 * <li>{@link ClusterEventDispatcher}: brings messages and members from the cluster</li>
 * <li>{@link CheckpointCleaner}, {@link FailureLog}: remove states, and log what was
 * survived</li>
 * </ul>
 *
 * <p>
 * <b>Life cycle</b>
 * <ul>
 * <li>{@link HubLifecycle}: starts and stops the hub with its application</li>
 * <li>{@link ChildrenLifecycle}: has it hand its children over before anything closes
 * that they may use</li>
 * <li>{@link LocalHub}: the hub, which may be stopped and started again</li>
 * <li>{@link HubRun}: from one start to the next stop, and all parts that work
 * meanwhile</li>
 * <li>{@link MemberSettings}, {@link OperatorCommandRouter}: what can change of this
 * member while it runs, and of others by an operator</li>
 * <li>{@link MinMembersBarrier}: waits for the first members</li>
 * <li>{@link Drain}: hands the children over before the member leaves</li>
 * </ul>
 *
 * <p>
 * <b>Requests</b>
 * <ul>
 * <li>{@link SourceRefreshes}: refreshes of sources that the application waits for</li>
 * <li>{@link Requests}, {@link Gate}: what applications ask for, if they may</li>
 * <li>{@link ArbiterCalls}: where a database says who votes</li>
 * <li>{@link PendingFutures}: who waits for results</li>
 * <li>{@link AfterCommit}: starts that wait for a transaction</li>
 * </ul>
 *
 * <p>
 * <b>Strategies as others ask them</b>
 * <ul>
 * <li>{@link GuardedStrategies}: beside the loop</li>
 * </ul>
 *
 * <p>
 * <b>What others see of it</b>
 * <ul>
 * <li>{@link HubParts}, {@link HubConfigSummary}: the hub for endpoints and meters</li>
 * <li>{@link StatusOverlayRegistry}: what children do, also where the registry is not
 * told</li>
 * <li>{@link HubStatsProvider}, {@link Vitals}, {@link LoadMeter}: how it fares</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Hazelcast's own shutdown hook is off. Children are handed over as the first thing
 * when the application closes: executors refuse work once they have heard of the
 * end.</li>
 * <li>The hub runs before the application is up, so that runners can ask it, but the
 * member is cordoned until then. A start by the application lifts that sooner: an only
 * member would have to refuse it otherwise.</li>
 * <li>A hub that is started again is another member, with a new boot id. Its node is the
 * same, so answers to its predecessor may still come: numbers of requests begin
 * 2<sup>40</sup> higher each time.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hub;

import org.jspecify.annotations.NullMarked;
