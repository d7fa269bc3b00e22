/**
 * The quorum protocol, which decides whether this member may be active, and for which
 * children. The package deals only with members, messages and time, and does not know how
 * its decisions are used. If the strategy requires no quorum, as with {@code Divergence},
 * everything is permitted. Start with {@link QuorumProtocol}.
 *
 * <h2>Grants and leases</h2>
 * <p>
 * A member may run a child while two conditions hold: a quorum of voters reserves the
 * child exclusively for this member (the <b>grant</b>), and a quorum has recently
 * confirmed a request from this member (the <b>lease</b>). The lease expires one lease
 * duration after the last confirmed request was <em>sent</em>, measured on the holder's
 * clock. Voters grant the holder's children to other members only after slightly more
 * than a lease duration has passed since they last <em>received</em> a request, measured
 * on their own clocks. A member that is disconnected or paused therefore becomes inactive
 * before any other member takes over, and no two clocks are ever compared.
 * <p>
 * Any two quorums must share a voter, even while voters join and leave. The <b>voter
 * set</b> therefore changes by one voter at a time, and a majority of both the old and
 * the new set must accept each change. A restarted voter has lost its grants. It votes
 * again only after it has read the grants of the other voters, and after all leases that
 * it may have confirmed before the restart have expired.
 *
 * <h2>Ranges</h2>
 * <p>
 * A range of entities ({@code EntityRanges}) is a child like any other, except that its
 * grant also covers the epochs of its entities. The grant of the next holder must exceed
 * all of them.
 * <p>
 * {@code docs/contributing/protocols.md} describes the arbiter, the changes of the voter
 * set and the recovery from lost voters, and argues why they are safe.
 */
@NullMarked
package io.processhub.internal.core.quorum;

import org.jspecify.annotations.NullMarked;
