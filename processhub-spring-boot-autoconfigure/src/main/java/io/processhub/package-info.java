/**
 * What applications say and hear. Begin with {@link ProcessHubTemplate}, to start, find
 * and call children, and with {@link ChildProcess}, to write one.
 *
 * <p>
 * How the hub does it is in the packages below: {@code coordination} decides what a
 * member does next, {@code quorum} whether it may, {@code hub} carries it out,
 * {@code child} runs children. Whoever wants to know, or to change, one thing begins
 * here. Each line names where the whole answer is written, and where it is decided; the
 * page of a package is its {@code package-info}:
 * <ul>
 * <li>what happens when a member dies or comes: the page of {@code coordination}; decided
 * in {@code ClaimDecisions}</li>
 * <li>what a member does that loses its quorum: {@code quorum.QuorumStatus}</li>
 * <li>who may change a child's row in the registry, and how: the page of
 * {@code registry}; decided in {@code protocol.RegistryCommand}</li>
 * <li>how a call finds its child, also one that moves: the page of {@code call}; decided
 * in {@code CallRoutes}</li>
 * <li>how many children move at a time: the page of {@code migration}; decided in
 * {@code coordination.Migration.round}</li>
 * <li>when a child is restarted, or parked ({@code FAILED} in the registry):
 * {@code restart.RestartHistory}</li>
 * <li>which thread runs what: the page of {@code hub}</li>
 * <li>a new field of a message: it comes last in its record in {@code protocol.Message}
 * (or {@code VotingMessage}, {@code CallMessage}), and in no other class; the rules, and
 * the test that keeps its bytes, are on the page of {@code hazelcast.wire}</li>
 * <li>a new meter: {@code metrics.HubMeters}</li>
 * <li>a random test that failed: {@code Seeds}, in this package of the tests</li>
 * </ul>
 *
 * <p>
 * <b>Writing a child</b>
 * <ul>
 * <li>{@link ChildProcess}, {@link HubProcess}: a bean that runs for long</li>
 * <li>{@link ChildContext}: what it knows of itself</li>
 * <li>{@link MessageReceiver}, {@link Concurrent}: calls to it</li>
 * <li>{@link Handover}, {@link StateSerializer}: its state</li>
 * <li>{@link RoleAware}, {@link Role}: replicas</li>
 * </ul>
 *
 * <p>
 * <b>Using the hub</b>
 * <ul>
 * <li>{@link ProcessHubTemplate}, {@link ProcessHubOperations}: everything one can ask
 * for</li>
 * <li>{@link ChildSpec}, {@link ChildKey}, {@link Placement}, {@link RestartPolicy}: what
 * should run</li>
 * <li>{@link ChildSource}: answers what should run now</li>
 * <li>{@link ChildSpecCustomizer}: alters specs before each start</li>
 * <li>{@link StartOptions}, {@link StartResult}, {@link UpdateResult},
 * {@link StopResult}, {@link ChildError}: starts, changes and stops, and what became of
 * them</li>
 * <li>{@link CallTimeout}, {@link Scope}: calls, and whose children are meant</li>
 * <li>{@link Plan}, {@link Change}: what would move if members changed</li>
 * </ul>
 *
 * <p>
 * <b>What is known of a child</b>
 * <ul>
 * <li>{@link ChildRecord}, {@link Claim}: its row in the registry, and who may run
 * it</li>
 * <li>{@link Member}, {@link MemberId}, {@link Quorum}: the members</li>
 * <li>{@link Succession}: who takes the place of whom when they are replaced</li>
 * </ul>
 *
 * <p>
 * <b>What happens</b>
 * <ul>
 * <li>{@link ProcessHubEvent}: events</li>
 * <li>{@link Hook}, {@link HookRegistry}: the same for those who must not miss any</li>
 * </ul>
 *
 * <p>
 * <b>Strategies</b>, which applications may write
 * <ul>
 * <li>{@link DistributionStrategy}, {@link DistributionContext}, {@link LoadSampling}:
 * who owns a child</li>
 * <li>{@link RedundancyStrategy}: how many replicas it has</li>
 * <li>{@link MigrationStrategy}: how it moves</li>
 * <li>{@link SynchronizationStrategy}: how members hear of changes</li>
 * <li>{@link PartitionToleranceStrategy}: how many members must be together</li>
 * </ul>
 *
 * <p>
 * <b>What goes wrong</b>
 * <ul>
 * <li>{@link ProcessHubException}: all that the hub throws</li>
 * <li>{@link ChildStartException}, {@link ChildStopException},
 * {@link ChildUpdateException}, {@link ChildMoveException}, {@link ChildCallException},
 * {@link ChildStateException}: one child</li>
 * <li>{@link NoQuorumException}, {@link HubNotRunningException}: the member</li>
 * </ul>
 *
 * <p>
 * <b>Behind the template</b>
 * <ul>
 * <li>{@link Hub}, {@link Ownership}, {@link PlannedContext}: what it asks</li>
 * <li>{@link ErrorText}, {@link Json}, {@link Values}: small things</li>
 * </ul>
 */
@NullMarked
package io.processhub;

import org.jspecify.annotations.NullMarked;
