/**
 * What a member hears, asks for and says: the words that all decisions are made of. Pure:
 * no thread, clock, randomness, Spring or Hazelcast.
 *
 * <p>
 * Members of different versions talk to each other. What may change is told on the page
 * of {@code hazelcast.wire}: a field is added here, after the others, and nowhere else.
 *
 * <p>
 * <b>In and out of a coordinator</b>
 * <ul>
 * <li>{@link CoordinatorInput}: everything it ever hears of</li>
 * <li>{@link Effect}: everything it ever asks for</li>
 * </ul>
 *
 * <p>
 * <b>Between members</b>
 * <ul>
 * <li>{@link Message}: what they tell each other</li>
 * <li>{@link CallMessage}: the same for calls to children, which pass the coordinator
 * by</li>
 * <li>{@link VotingMessage}: the same for leases and votes</li>
 * <li>{@link VoterSet}, {@link Term}: who votes, and since when</li>
 * <li>{@link ArbiterRecord}: the same, as an arbiter outside the cluster has decided
 * it</li>
 * <li>{@link MemberProfile}: what a member says of itself</li>
 * </ul>
 *
 * <p>
 * <b>The registry</b>
 * <ul>
 * <li>{@link RegistryCommand}: every change that a row of a child can undergo, each one
 * compare-and-set; nobody changes a row otherwise</li>
 * <li>{@link StoredRow}: what of a row outlives all members</li>
 * </ul>
 *
 * <p>
 * <b>What all parts of a decision share</b>
 * <ul>
 * <li>{@link LocalMember}: this member: what time it is, whom it sees, what it sends,
 * what it does later</li>
 * <li>{@link MembershipView}, {@link Roster}, {@link Departures}: who is here, and who is
 * gone</li>
 * <li>{@link WorkQueue}: children to look at again</li>
 * <li>{@link Outbox}, {@link Timers}: what goes out after this round, and what is done
 * later</li>
 * <li>{@link TypeFilteringDistribution}: asks a distribution strategy only about members
 * that have the type of a child</li>
 * <li>{@link StrategyGuard}: asks strategies that may throw</li>
 * <li>{@link EffectiveSettings}, {@link SharedSettings}, {@link OwnerStrategies}: which
 * strategies hold while the settings of the members differ</li>
 * <li>{@link MovePause}: whether somebody wants no moves for a while</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.protocol;

import org.jspecify.annotations.NullMarked;
