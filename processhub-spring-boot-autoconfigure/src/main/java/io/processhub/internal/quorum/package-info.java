/**
 * <b>May this member act, and for which children?</b> Knows members, messages and time,
 * and nothing of what is done with the answer. Where no quorum is needed, as by default
 * ({@code partition.Divergence}), it says yes to everything.
 *
 * <p>
 * A member may run a child while two things hold: most voters keep the child for this
 * member and for nobody else (its <b>grant</b>), and most voters have heard of this
 * member a moment ago (its <b>lease</b>). The lease ends one duration after the last
 * request was <em>sent</em> that a quorum has confirmed, by the clock of the member that
 * holds it. Voters give its children to others a little later than that after they have
 * heard of it last, by their own clocks. So whoever is cut off, or frozen, may not act
 * any more before anybody else begins, and no two clocks are compared.
 *
 * <p>
 * Any two quorums must have a voter in common, also while voters come and go. So the
 * <b>electorate</b> changes by one voter at a time, and most voters before and after a
 * change have to agree to it. A voter that was restarted has forgotten what it granted:
 * it votes again only after it has read what the others know, and after every lease is
 * over that it may have confirmed.
 *
 * <p>
 * Begin with {@link QuorumProtocol}.
 *
 * <p>
 * <b>What others ask</b>
 * <ul>
 * <li>{@link QuorumProtocol}: all parts together, and who gets which message</li>
 * <li>{@link QuorumStatus}: may this member run any children, and what does it do if
 * not?</li>
 * <li>{@link Grants}: may it run this one, and under which epoch?</li>
 * <li>{@link Lease}, {@link Holdings}: until when, and what it covers</li>
 * <li>{@link LeaseTimes}: what follows from how long a lease lasts</li>
 * <li>{@link ChildrenHere}: what it asks of its children in turn</li>
 * </ul>
 *
 * <p>
 * <b>What a voter does</b>
 * <ul>
 * <li>{@link Voter}: answers</li>
 * <li>{@link GrantTable}, {@link GrantEntry}: remember who has which child</li>
 * <li>{@link Voting}: knows who votes, and whether this member may</li>
 * <li>{@link Peer}: what it is known to know</li>
 * <li>{@link GrantReading}: learns what the others have granted</li>
 * </ul>
 *
 * <p>
 * <b>Who votes, if the members agree on that among themselves</b>
 * <ul>
 * <li>{@link PaxosVoting}: may this member vote?</li>
 * <li>{@link NextElectorate}: says whom to let in or let go</li>
 * <li>{@link Proposer}, {@link Proposal}: have the others agree to it, if this member is
 * the eldest</li>
 * <li>{@link PartialPartition}: lets go of a member that the eldest hears, but too few
 * others</li>
 * <li>{@link ReturnedVoters}: knows by their names those that come back at other
 * addresses</li>
 * </ul>
 *
 * <p>
 * <b>Who votes, if a database says so</b>
 * <ul>
 * <li>{@link ArbiterVoting}: may this member vote?</li>
 * <li>{@link Arbitration}: asks the arbiter, and takes the place of those who are
 * gone</li>
 * <li>{@link LiveVoterSelector}: who is here and answers</li>
 * <li>{@link ArbiterLease}: how long a voter may vote without reaching the arbiter</li>
 * <li>{@link IdleRulingDetector}: when a member that does not vote may replace the
 * voters</li>
 * <li>{@link EvictedMembers}: whether an evicted member is expected back</li>
 * <li>{@link VoterSetManager}: what this and the way above have in common</li>
 * </ul>
 *
 * <p>
 * <b>An arbiter outside the cluster</b> keeps one ruling: who votes. All of them are a
 * quorum, so each knows of every grant, and nobody can act without any of the others.
 * Whoever does not answer is struck off, by one compare-and-set on the ruling: of two
 * sides that strike each other off one succeeds, and the other one is without a quorum
 * from the moment at which it stopped hearing the first. What was granted before is
 * granted to others only when its lease is over, as always. A member that was struck off,
 * and is here, is let in again.
 *
 * <p>
 * Members that all hear each other need no arbiter, and go on while it is away. So
 * whoever is not on the list and hears none of those who are cannot know whether they
 * still act. It takes their place when all have left; when one of them is surely dead,
 * because this member has its address on the same machine; or when the ruling has not
 * been confirmed for its timeout, which is normally the strategy's outage time.
 *
 * <p>
 * <b>The timeout does not depend on the arbiter's clock.</b> A voter counts from when it
 * sent its last successful confirmation, or a read that returned an earlier ruling. The
 * other member counts from when it first received the ruling's current timestamp, which
 * is later, and replaces the ruling only if the timestamp is still the same. Both use
 * their own clocks, and the voter stops early enough for a clock that is 3 % slower and
 * for its last lease to end. There is one exception, so that a cluster that died long ago
 * restarts promptly: on its very first read a member accepts the age on which its own
 * clock and the arbiter's agree.
 *
 * <p>
 * <b>An evicted member cannot distinguish a dead voter from one that is cut off</b> from
 * both it and the arbiter. It can continue within seconds only if that voter has promised
 * to stop within seconds. So while an evicted member is expected back, voters write a
 * timeout of three leases into the ruling and confirm it twice per lease.
 * <ol>
 * <li>Every lease needs every voter, so one voter's promise ends all leases.</li>
 * <li>A voter binds itself before it sends the promise, and stays bound until it knows a
 * ruling with a higher number. A request that is executed late therefore either still
 * tells the truth or matches no row.</li>
 * <li>A promise in a new ruling also covers the previous one, under which voters continue
 * if they never learn of the change. Its author votes in both, and no older ruling can
 * still confirm a lease.</li>
 * <li>Only the decision to promise relies on a guess about the evicted member.</li>
 * </ol>
 *
 * <p>
 * <b>A pause of any voter delays every lease.</b> A silent voter is evicted after 1.3
 * leases, not counting pauses of the evicting member. Until then the children of the
 * others are suspended rather than stopped. Neither delay affects safety: a child is
 * active only while its lease is valid.
 *
 * <p>
 * <b>Members of an earlier version</b> use the same messages and the same row. They never
 * promise, and they wait for the whole outage time by the arbiter's clock, which is no
 * earlier than any voter stops unless that clock steps forward. Their writes remove a
 * promise from the row, which only makes others wait longer.
 *
 * <p>
 * <b>Rules, and what they are for</b>
 * <ul>
 * <li>Grants are asked for before the registry map is written. So a minority never writes
 * a claim that could displace one of the majority when the maps merge.</li>
 * <li>All members vote, though that takes a request to every other one four times per
 * lease. If only five of many voted, the loss of three would stop all the others.</li>
 * <li>A quorum is never less than a majority. Where a strategy asks for less, fewer
 * members vote.</li>
 * <li>Newcomers are let in one after the other, each when the last one votes: until then
 * it makes a quorum larger and does not help to reach it. For the same reason each has
 * been here for a lease before, and so votes at once.</li>
 * <li>Voters are let go one after the other, each when every lease is over that an
 * earlier electorate may have confirmed.</li>
 * <li>A voter that leaves is let go after the newcomers that wait have been let in, if
 * the others could not bear a crash without it. Otherwise a quick deployment leaves two
 * voters among five members, and the next crash stops all of them for good.</li>
 * <li>Lost voters are let go before one that leaves, if the others could not agree to
 * that without it.</li>
 * <li>When a voter is let go, those that stay read each other's grants: it may have been
 * one of two that knew of a grant, and the other one may crash. Nobody learns that from a
 * voter that was let in since.</li>
 * <li>A member that leaves waits until most of the others know of the electorate without
 * it, for ten leases at most.</li>
 * <li>The first electorate is founded by most of the members that ever met. Whoever has
 * heard that there is one, or misses a node that was there first, founds none. If that
 * node crashed just when the cluster started for the first time, the others wait for
 * {@code resetClusterSize}. Members that have never met may each found one.</li>
 * <li>An eldest member that was paused changes nothing for one more lease: those that it
 * remembers may have left meanwhile.</li>
 * <li>A member that the eldest hears, and too few others, asks to be let go itself.
 * Hazelcast could part from such members, but it also parts from half of a cluster in
 * which everybody has a quorum.</li>
 * <li>Epochs only grow: a voter grants none that is not greater than those it knows or
 * has read of.</li>
 * </ul>
 *
 * <p>
 * <b>When too many voters were restarted at once</b>, nobody is left to read from. After
 * two leases they begin anew, if no electorate can exist that nobody here has heard of:
 * all voters have answered, or so many of them remember what they agreed to that the
 * others are not most of them. From then on they grant no epoch up to the greatest that
 * they know or that the clock names. Otherwise they wait for the missing voters, or for
 * {@code resetClusterSize}: what is seen on one side of a split is the same whether the
 * others have crashed or go on with newcomers, so no rule can decide it.
 *
 * <p>
 * <b>Votes count by address, never by name.</b> A name only says that the member which
 * had it is gone, as whoever gives it out has seen to. If so each missing voter is gone,
 * and too few are left to agree to anything, nobody can act by the votes of that
 * electorate any more: then those who are here begin anew, as they do when somebody calls
 * {@code resetClusterSize}. A name that one voter has in common with another member by
 * mistake lets nobody act twice, as one voter is never a quorum of several. It would take
 * most voters.
 */
@NullMarked
package io.processhub.internal.quorum;

import org.jspecify.annotations.NullMarked;
