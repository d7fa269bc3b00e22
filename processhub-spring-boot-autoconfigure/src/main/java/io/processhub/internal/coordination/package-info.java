/**
 * Decides what a member does next. The coordinator consumes signals and returns effects.
 * It uses no threads, clock, randomness, Spring or Hazelcast, so a whole cluster can run
 * in one test and be replayed from a seed.
 * <p>
 * The <em>owner</em> of a child is the member that the distribution strategy selects. Its
 * <em>holder</em> is the member that has the claim. Events only determine which children
 * are reconciled; the actions follow from comparing what should run with what is running.
 * Start reading at {@link HubCoordinator}, then {@link Reconciler}.
 * <p>
 * <b>When a member dies</b>, the cluster reports a node list without it, and the
 * membership view marks it as departed. {@link Reconciler} checks the records in which it
 * held claims, and {@link ClaimDecisions} determines their new owners. If this member is
 * an owner, it takes the claim with a compare-and-set or promotes its standby. Under a
 * quorum strategy, the voters must first grant the child, which they do when the dead
 * member's lease has expired. The map's responses add the new claims to the view, and the
 * children are started under them.
 * <p>
 * <b>General design decisions</b>
 * <ul>
 * <li>Takeovers and promotions take precedence over moves and other queued work.</li>
 * <li>If no owner takes a departed member's claim, the oldest member frees it after a
 * delay. An owner that joined later therefore does not need to learn that the holder is
 * down.</li>
 * <li>An incarnation is identified by the epoch under which it was started, so that its
 * notifications still match after it has switched to another claim.</li>
 * <li>A manual restart increments the incarnation in the claim. It needs no message,
 * reaches any member, and has no effect if the claim has been transferred.</li>
 * <li>A parked child is retried on each member that it moves to, because that member may
 * run another version of the application that has what the child was missing.</li>
 * <li>A cordoned member reports its status in every hello message, so there is nothing to
 * clean up. It owns the children that it holds and no others.</li>
 * <li>A stuck child does not prevent a drain from completing, but its member stays in the
 * hub until the child has ended. A goodbye would free the claim, and another member would
 * start the child.</li>
 * <li>Under a quorum strategy, a stop is acknowledged only after the lease has been
 * confirmed again. A member that is partitioned and does not know it yet could otherwise
 * report a child as stopped while the other members take it over.</li>
 * </ul>
 * <p>
 * <b>Migration</b>
 * <ul>
 * <li>A joining member receives no children until its map partitions have arrived, for at
 * most five seconds. It then receives one child, and two more for each that is running
 * there. Children sent earlier would run nowhere while they wait for class loading, JIT
 * compilation and partitions.</li>
 * <li>A child counts as moving until its new owner reports that it is running, for at
 * most three seconds, because a newly started JVM is slow.</li>
 * <li>If the new owner cannot create the bean, the running child is unaffected. It stays,
 * and the move is retried ten seconds later.</li>
 * <li>A leaving member neither lets children defer their move nor waits for unresponsive
 * owners. Its children save their state and end regardless.</li>
 * <li>A member that receives a child in a migration and cannot start it relocates the
 * child. A member that started the child or took it over restarts it locally, because a
 * brief database outage makes all children fail and must not move all of them.</li>
 * </ul>
 * <p>
 * <b>Replicas</b>
 * <ul>
 * <li>The first owner creates the record, and each other owner takes a claim when it sees
 * that one is missing. Those owners send no response: the caller's member sees their
 * claims in its view.</li>
 * <li>A standby's claim needs no grant. However, a member takes one only after a quorum
 * has confirmed its lease since the last departure, so that the minority side of a
 * partition writes no records that supersede those of the majority.</li>
 * <li>An active replica that must leave is stopped first. A single command then releases
 * its claim and promotes a standby. If there is no standby, the claim is transferred with
 * its role.</li>
 * <li>With handover, the state goes to the promoted standby. It goes to an owner without
 * a replica only if there is no standby or the move was requested manually. A standby
 * moves cold, because nothing waits for it.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.coordination;

import org.jspecify.annotations.NullMarked;
