/**
 * The quorum protocol, which decides whether this member may be active, and for which
 * children. The package deals only with members, messages and time, and does not know how
 * its decisions are used. If the strategy requires no quorum, as with the default ({@code
 * partition.Divergence}), everything is permitted. Start with {@link QuorumProtocol}.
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
 * A range of entities ({@code protocol.EntityRanges}) is a child like any other, except
 * that its grant also covers the epochs of its entities. The grant of the next holder
 * must exceed all of them.
 *
 * <h2>Using an arbiter</h2>
 * <p>
 * An arbiter outside the cluster stores a single record, which contains the voter set
 * (see {@link Arbitration}). A quorum consists of all voters, so each voter knows every
 * grant. An unresponsive voter is evicted by a compare-and-set on the record. If two
 * sides of a partition try to evict each other, only one succeeds. An evicted member that
 * is reachable again is added back.
 * <p>
 * <b>A voter also renews its lease by a commit to the record</b>, so it does not depend
 * on the other voters while the arbiter accepts writes. A read would not do, because a
 * former primary may serve it. They reserve its children for as long as it is a voter,
 * and for slightly more than a lease duration after they learn of its eviction, which
 * follows its last commit. An eviction is therefore safe at any time. It is prompt after
 * closed connections, and patient with silence ({@link LiveVoterSelector}).
 * <p>
 * Voters that can all reach each other do not need the arbiter, and continue while it is
 * unavailable. A member that is not in the voter set and cannot reach any voter therefore
 * cannot know whether the voters are still active. It replaces them in only three cases:
 * all of them have left; one of them is certainly down, because this member has its
 * address on the same machine; or no voter has confirmed the record (updated its
 * timestamp) within the record's timeout. That timeout is normally the strategy's outage
 * time.
 * <p>
 * <b>The timeout does not depend on the arbiter's clock.</b> A voter measures the timeout
 * from when it sent its last successful confirmation or replacement, or from when it sent
 * a read that still returned a previous record. A member that wants to replace the voters
 * measures it from when it first received the record's current timestamp, which is after
 * the voter's starting point. It replaces the record only if the timestamp is still the
 * same. Both use their own clocks, and the voter stops early enough to allow for a clock
 * that is 3% slower and for its last lease to expire. There is one exception, so that a
 * cluster that died long ago restarts promptly: on its very first read, a member computes
 * the record's age with its own clock and with the arbiter's, and counts the smaller age
 * as time that has already elapsed.
 * <p>
 * <b>An evicted member cannot distinguish a dead voter from one that is disconnected</b>
 * from both it and the arbiter. It can continue within seconds only if that voter has
 * promised to stop within seconds. While an evicted member is expected back, voters
 * therefore write a timeout of three lease durations into the record, and confirm the
 * record twice per lease duration. This is safe for the following reasons:
 * <ol>
 * <li>A lease needs either a commit to the current record or every voter, so one voter's
 * promise covers all leases.</li>
 * <li>A voter applies the short timeout before it sends the promise, and keeps applying
 * it until it knows a record with a higher number. If the database executes the request
 * after a delay, either the promise still holds or the request matches no row.</li>
 * <li>A promise in a new record also covers the previous record, under which voters
 * continue if they never learn of the change. The promising member votes in both, and no
 * older voter set can still confirm a lease.</li>
 * <li>Only the decision to promise relies on a guess about the evicted member.</li>
 * </ol>
 * <p>
 * <b>A lone voter</b> makes the same promise under a {@link LoneVoterArbiter}, from the
 * record with which it takes over until a second voter has voted. Its successor counts
 * the record's age at its first read toward that timeout too.
 * <p>
 * <b>A member whose lease is late waits.</b> Its children are suspended rather than
 * stopped, until it is evicted or the removal timeout has passed. If that happens
 * repeatedly, it asks all voters for a longer lease ({@link LeaseExtension}). A voter
 * that leaves while the arbiter is unavailable {@linkplain Resignations resigns}.
 * <p>
 * <b>A new voter votes provisionally</b> while it reads the grants, so that leases do not
 * wait for the table. It records the holder's children and reserves them like any voter,
 * but grants nothing. The renewal also needs a voter that knows every grant, which
 * reports the children that another member holds.
 *
 * <h2>Design rules</h2>
 * <ul>
 * <li>Grants are requested before the registry map is written. A minority therefore never
 * writes a claim that could displace the majority's claim when the maps merge.</li>
 * <li>All members vote, although each must then send a request to every other member four
 * times per lease duration. If only five of many members voted, losing three would stop
 * all the others.</li>
 * <li>A quorum is never less than a majority. If a strategy specifies less, fewer members
 * vote.</li>
 * <li>Joining members are added one at a time, each after the previous one has started
 * voting. Until then, a new voter enlarges the quorum without helping to reach it. For
 * the same reason, a member is added only after it has been present for one lease
 * duration, so that it can vote immediately.</li>
 * <li>Voters are removed one at a time, each after all leases that an earlier voter set
 * may have confirmed have expired.</li>
 * <li>If the other voters could not survive a crash without a leaving voter, that voter
 * is removed only after the joining members have been added. Otherwise, a fast rolling
 * deployment would leave two voters among five members, and the next crash would stop all
 * of them permanently.</li>
 * <li>Lost voters are removed before a leaving voter if the others could not accept their
 * removal without it.</li>
 * <li>When a voter is removed, the remaining voters read each other's grants. The removed
 * voter may have been one of only two that knew a grant, and the other one may crash. A
 * voter that was added later could not supply that grant.</li>
 * <li>A leaving member waits, for at most ten lease durations, until a majority of the
 * others know the voter set that excludes it.</li>
 * <li>The initial voter set is created by a majority of the largest membership seen so
 * far. A member does not create one if it has learned that one exists, or if a node that
 * joined before it left without introducing itself. It tells newer members of either, so
 * that they do not create one after it has left. If such a node has left permanently
 * during a cold start, the others wait for {@code resetClusterSize}. Members that have
 * never been in contact may each create a voter set.</li>
 * <li>After a pause, the oldest member proposes no change for one more lease duration,
 * because members that it still lists may have left in the meantime.</li>
 * <li>A member that can reach the oldest member but too few others requests its own
 * removal from the cluster. Hazelcast could remove such members, but it would also remove
 * half of a cluster in which every member has a quorum.</li>
 * <li>Epochs only increase. A voter grants a new epoch only if it exceeds those that the
 * voter knows or has read from other voters.</li>
 * </ul>
 *
 * <h2>Recovering from the loss of many voters</h2>
 * <p>
 * <b>If too many voters restart at once</b>, too few remain from which to read the
 * grants. After two lease durations they start from scratch, provided that no unknown
 * voter set can exist. That is certain if all voters have responded, or if so many of
 * them remember what they accepted that the rest are not a majority. From then on, they
 * grant only epochs above both the highest one that they know and the one derived from
 * the clock. If an unknown voter set may exist, they wait for the missing voters or for
 * {@code resetClusterSize}. One side of a partition observes the same whether the other
 * voters have crashed or are continuing with new members, so no rule can distinguish the
 * two cases.
 * <p>
 * <b>Votes are counted by address, never by name.</b> A member name only asserts that the
 * previous member with that name is down, which the system that assigns the names must
 * guarantee. If this shows that every missing voter is down, and too few voters remain to
 * accept any change, then the voter set can no longer form a quorum anywhere. The
 * connected members then start from scratch, as they do when {@code resetClusterSize} is
 * called. A name that one voter accidentally shares with another member cannot make a
 * child run twice, because one voter of several is never a quorum. The names of a
 * majority of the voters would have to be wrong.
 */
@NullMarked
package io.processhub.internal.core.quorum;

import org.jspecify.annotations.NullMarked;
