/**
 * Runs children on this member: their threads, beans, roles and leases. Each restart or
 * migration of a child creates a new {@link Incarnation}. Start with
 * {@link ChildThreads}, which starts and stops incarnations on behalf of the coordinator.
 *
 * <p>
 * <b>Lease expiry</b>
 * <ul>
 * <li>The member decides whether a lease is lost. A child that finds its lease expired
 * cannot tell whether the renewal is only late, so {@code isActive()}, checkpoints and
 * calls wait until the member renews the lease or stops the child. JVM pauses do not
 * count toward that wait.</li>
 * <li>An incarnation that has once reported itself inactive never becomes active again,
 * because the code that checked may have abandoned its work. The coordinator is notified
 * and starts a new incarnation if the child still belongs on this member.</li>
 * </ul>
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>An exception that a child throws while its member shuts down does not count as a
 * failure, because the beans that it uses may be closing.</li>
 * <li>State is exported after {@code run} and all calls have returned, so it cannot
 * change between the export and the end of the incarnation. The export runs on its own
 * thread because it may hang, in which case the child resumes with the same bean.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.execution.child;

import org.jspecify.annotations.NullMarked;
