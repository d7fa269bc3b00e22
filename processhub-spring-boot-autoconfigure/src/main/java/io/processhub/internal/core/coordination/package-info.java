/**
 * Decides what a member does next. The coordinator receives inputs, such as messages and
 * requests, and returns <em>effects</em>: actions for the caller to execute. It uses no
 * threads, clock, randomness, Spring or Hazelcast, so a whole cluster can run in one test
 * and be replayed from a seed.
 * <p>
 * The <em>owner</em> of a child is the member that the distribution strategy selects. Its
 * <em>holder</em> is the member that has the claim. To <em>reconcile</em> a child is to
 * compare what should run with what is running, and to correct the difference. Inputs
 * only determine which children are reconciled. Start reading at {@link HubCoordinator},
 * then {@link Reconciler}.
 * <p>
 * <b>When a member dies</b>, Hazelcast reports a node list without it, and the member is
 * marked as departed. {@link ClaimReconciler} checks the records in which it held claims,
 * and {@link ClaimDecisions} determines their new owners. If this member is an owner, it
 * takes the claim with a compare-and-set or promotes its standby. Under a quorum
 * strategy, the voters must first reserve the child for this member, which they do when
 * the dead member's lease has expired. When the registry map confirms the new claims, the
 * children are started.
 * <p>
 * <b>General design decisions</b>
 * <ul>
 * <li>Takeovers and promotions take precedence over moves and other queued work.</li>
 * <li>If an owner announces no takeover from a departed member, the oldest member frees
 * the claim after a delay. An owner that joined after the departure therefore does not
 * need to learn of it.</li>
 * <li>A running child is identified by the epoch under which it was started, so that its
 * notifications still match after it has switched to another claim.</li>
 * <li>A manual restart increments the incarnation number in the claim. It needs no
 * message, reaches any member, and has no effect if the claim has been transferred.</li>
 * <li>A parked child is retried on each member that it moves to. That member may run
 * another version of the application, in which the child works.</li>
 * <li>A cordoned member reports its status in its periodic hello messages, so nothing has
 * to be cleaned up when it leaves. It counts as the owner of exactly the children that it
 * already runs.</li>
 * <li>A stuck child does not prevent a drain from completing, but its member stays in the
 * hub until the child has ended. Leaving would free the claim, and another member would
 * start the child.</li>
 * <li>Under a quorum strategy, a stop is acknowledged only after the lease has been
 * confirmed again. A member that is partitioned and does not know it yet could otherwise
 * report a child as stopped while the other members take it over.</li>
 * </ul>
 * <p>
 * <b>Migration</b>
 * <ul>
 * <li>A joining member receives no children until Hazelcast has moved map partitions to
 * it, or five seconds have passed. It then receives one child, and two more for each that
 * is running there. Children sent sooner would be down while they wait for class loading,
 * JIT compilation and partitions.</li>
 * <li>A child counts as moving until its new owner reports that it is running, for at
 * most three seconds, because a newly started JVM is slow.</li>
 * <li>If the new owner cannot create the bean, the running child is unaffected. It stays,
 * and the move is retried ten seconds later.</li>
 * <li>A leaving member neither lets children defer their move nor waits for unresponsive
 * owners. Its children save their state and end regardless.</li>
 * <li>A member that receives a child in a migration and cannot start it relocates the
 * child. After an initial start or a takeover, a failing child is instead restarted on
 * the same member. A brief database outage makes all children fail, and must not move all
 * of them.</li>
 * </ul>
 * <p>
 * <b>Replicas</b>
 * <ul>
 * <li>The first owner creates the record, and each other owner takes a claim when it sees
 * that one is missing. Those owners send no response: the caller's member sees their
 * claims in its copy of the registry.</li>
 * <li>A standby needs no reservation from the voters. However, a member claims a standby
 * only if a quorum has confirmed its lease since a member last left. This keeps the
 * minority side of a partition from writing records that would overwrite those of the
 * majority.</li>
 * <li>An active replica that must leave is stopped first. A single command then releases
 * its claim and promotes a standby. If there is no standby, the claim is transferred with
 * its role.</li>
 * <li>With handover, the state goes to the promoted standby. It goes to an owner without
 * a replica only if there is no standby or the move was requested manually. A standby
 * itself moves by cold swap, because nothing waits for it.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.core.coordination;

import io.processhub.internal.core.takeover.ClaimDecisions;
import io.processhub.internal.core.takeover.ClaimReconciler;
import org.jspecify.annotations.NullMarked;
