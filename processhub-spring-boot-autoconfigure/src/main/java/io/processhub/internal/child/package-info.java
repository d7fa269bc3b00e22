/**
 * <b>One start of a child:</b> its thread, its bean, and what it may do. A child that is
 * restarted or moved gets another {@link Incarnation}.
 *
 * <p>
 * Begin with {@link ChildThreads}, which starts and stops them as the coordinator says.
 *
 * <p>
 * <b>Running</b>
 * <ul>
 * <li>{@link ChildThreads}: starts and stops incarnations, and watches those that do not
 * end</li>
 * <li>{@link Incarnation}, {@link IncarnationContext}: one of them, and what it may know
 * of itself</li>
 * <li>{@link ChildHost}: what all on a member share</li>
 * <li>{@link PrewarmedBeans}: beans that are built ahead of a move</li>
 * <li>{@link VirtualThreadSchedulerTuner}, {@link CarrierStarvationDetector},
 * {@link JvmExit}: children that compute without a pause, and children that end the
 * JVM</li>
 * </ul>
 *
 * <p>
 * <b>What it may do</b>
 * <ul>
 * <li>{@link ExecutionState}: whether it may act</li>
 * <li>{@link DeferredInterrupt}, {@link ThreadActivity}: when an orderly stop interrupts
 * it</li>
 * <li>{@link LeaseEnd}: until when</li>
 * <li>{@link ActingClaim}, {@link RoleSignals}: under which claim, and in which role</li>
 * <li>{@link ShutdownFlag}: whether its member is about to leave</li>
 * </ul>
 *
 * <p>
 * <b>State</b>
 * <ul>
 * <li>{@link ChildState}, {@link StatefulBean}: what it begins with, keeps and hands
 * over</li>
 * <li>{@link Freezing}: how it pauses for a move</li>
 * </ul>
 *
 * <p>
 * <b>Calls to it</b>
 * <ul>
 * <li>{@link ChildMailbox}: waiting calls, carried out one at a time</li>
 * <li>{@link CallStartLatch}: when they begin</li>
 * <li>{@link LocalTask}: an event or a scheduled method among them</li>
 * <li>{@link Callee}: the bean, as they see it</li>
 * <li>{@link IncomingCall}, {@link IncomingArguments}: one of them</li>
 * <li>{@link OutgoingCall}, {@link CallResult}, {@link CallReplies},
 * {@link CallFailures}: the same as its caller sees it</li>
 * </ul>
 *
 * <p>
 * <b>Who watches</b>
 * <ul>
 * <li>{@link ChildObserver}, {@link GuardedObserver}, {@link LifecycleNotifier}: traces
 * and timers</li>
 * <li>{@link StandaloneChildRunner}: a child without a hub, for tests</li>
 * </ul>
 *
 * <p>
 * <b>When a child may not act any more</b>
 * <ul>
 * <li>The member decides, and the child waits for it. A child that finds its lease over
 * does not know whether it is lost or only late, so {@code isActive()}, checkpoints and
 * calls wait until the member has renewed it or stops the child. Time in which the JVM
 * was stopped does not count.</li>
 * <li>What has answered once that it may not act never acts again, since whoever asked
 * may have given up. The member hears of it and starts the next incarnation, if the child
 * still belongs there.</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>What a child throws while its member leaves is no failure: beans that it uses may
 * be closing.</li>
 * <li>Children that compute get one carrier more from the JVM, instead of the hub getting
 * threads of its own: otherwise the hub would go on, and the other children would stand
 * still.</li>
 * <li>A state is exported when {@code run} and all calls have returned, so nothing
 * happens between export and end. The export has a thread of its own, as it may hang;
 * then the child goes on with the same bean.</li>
 * <li>A future that a method answers frees the child for its next call at once. Otherwise
 * a child whose reply depends on its next call would wait for itself.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.child;

import org.jspecify.annotations.NullMarked;
