/**
 * <b>What does this member do next?</b> Signals in, effects out. Pure: no thread, clock,
 * randomness, Spring or Hazelcast, so that a whole cluster runs in one test and a seed
 * replays.
 *
 * <p>
 * <b>When a member dies</b> the cluster reports its nodes without it
 * ({@code CoordinatorInput.NodesChanged}), {@code registry.MembershipHandshake} has the
 * {@code protocol.MembershipView} count it among the gone, and {@link Reconciler} looks
 * at the rows whose claims it held. {@link ClaimDecisions} asks who owns them now. Where
 * that is this member, it takes the claim by a compare-and-set
 * ({@code RegistryCommand.Take}), or makes its replica that stands by the active one.
 * Under a quorum strategy the voters must grant that first, which they do when the lease
 * of the dead member is over. The answers put the new claims into the view, and the
 * children are started under them.
 *
 * <p>
 * The <em>owner</em> of a child should run it, says the distribution strategy; its
 * <em>holder</em> has the claim. Begin with {@link HubCoordinator}, then read
 * {@link Reconciler}. Events only say which children to look at; what is done follows
 * from comparing what should run with what does.
 *
 * <p>
 * <b>The middle</b>
 * <ul>
 * <li>{@link HubCoordinator}: takes each signal to its part, then decides once for all of
 * them</li>
 * <li>{@link Reconciler}: compares, child by child, what should run here with what
 * does</li>
 * <li>{@link CoordinatorParts}: builds the parts; each takes what it needs</li>
 * <li>{@link LocalChildren}, {@link LocalChild}, {@link ChildPhase}: the children on this
 * member</li>
 * <li>{@link ChildScan}: finds children to look at when members have come or gone</li>
 * <li>{@link MapAnswers}: what the registry map has answered</li>
 * <li>{@link HubSettings}, {@link LeaseSettings}, {@link RecoverySettings}: what the hub
 * was told</li>
 * <li>{@link StrategyCalls}: asks the strategies</li>
 * </ul>
 *
 * <p>
 * <b>What somebody wants</b>
 * <ul>
 * <li>{@link StartRequests}, {@link PendingStart}: starts that the application on this
 * member has asked for</li>
 * <li>{@link StartRequestHandler}: starts that members have asked the owner for</li>
 * <li>{@link LateStarts}: starts that were answered as failed, and happen all the
 * same</li>
 * <li>{@link StopRequests}: stops</li>
 * <li>{@link MoveRequests}: moves</li>
 * </ul>
 *
 * <p>
 * <b>Who holds a child</b>
 * <ul>
 * <li>{@link ClaimDecisions}: decides who is to have a child, as its owners are now</li>
 * <li>{@link Claims}: takes claims and gives them away</li>
 * <li>{@link Roles}, {@link Promotions}: which replica is active, and which comes
 * next</li>
 * <li>{@link RestoredChildren}, {@link TakeoverPace}: how fast children come back from
 * the durable store</li>
 * <li>{@link FailedChildRelocator}: children that cannot run where they belong</li>
 * </ul>
 *
 * <p>
 * <b>Restarts</b>
 * <ul>
 * <li>{@link Restarts}: the first start of a child here, and what follows the end of an
 * incarnation. {@link io.processhub.restart.RestartHistory#onExit} decides, also when a
 * child is parked</li>
 * <li>{@link Quarantine}, {@link CrashHistory}, {@link HealthyChildren}: children that
 * are suspected of crashing their members</li>
 * </ul>
 *
 * <p>
 * <b>Moves</b>
 * <ul>
 * <li>{@link Migration}: children that leave this member. The page of {@code migration}
 * says how many at a time</li>
 * <li>{@link Arrivals}: children that are about to come</li>
 * <li>{@link Rebalancing}: whether children move because members have come or gone</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Takeovers and promotions go before moves, whatever else waits.</li>
 * <li>A claim of a member that is gone, and that no owner has taken, is freed by the
 * eldest member a little later. So an owner that has come since need not wait until it
 * knows who is gone.</li>
 * <li>An incarnation is named by the epoch under which it was started, so that news of it
 * is not lost when it goes on under another claim.</li>
 * <li>A restart by hand is a claim that names an incarnation that has not been. It needs
 * no message, reaches any member, and is void if the claim has passed on.</li>
 * <li>A parked child gets a new try on each member that it comes to: that may be of
 * another version of the application, and have what it lacked.</li>
 * <li>A member that is cordoned says so in each hello, so nothing has to be cleaned up.
 * It owns what it has, and nothing else.</li>
 * <li>A child that does not stop does not keep a drain from ending, but its member stays
 * until it has: a goodbye would free the claim, and another member would start it.</li>
 * <li>Under a quorum strategy a stop is answered when the lease was confirmed after it. A
 * member that is cut off, and does not know it yet, could say that a child has stopped
 * while the others take it over.</li>
 * </ul>
 *
 * <p>
 * <b>Why children move as they do</b>
 * <ul>
 * <li>A newcomer gets nothing until its partitions of the maps have come, or for five
 * seconds, then one child, and two more for each that runs there. What is given to it
 * earlier waits for classes, compilers and partitions, and runs nowhere meanwhile.</li>
 * <li>A child counts as moving until its new owner says that it runs, or for three
 * seconds: a JVM that has just started is slow.</li>
 * <li>A child whose bean cannot be built on the new owner has noticed nothing. It stays,
 * and is tried again ten seconds later.</li>
 * <li>A member that leaves does not wait for consent, nor for new owners that are silent:
 * its children write their states and end all the same.</li>
 * <li>A member that was given a child and cannot start it passes it on. One that has
 * started it, or taken it over, restarts it: when a database is away for a moment all
 * children fail, and must not all change places.</li>
 * </ul>
 *
 * <p>
 * <b>Why replicas behave as they do</b>
 * <ul>
 * <li>The first owner creates the row, and each other owner takes its claim when it sees
 * that one is missing. Nobody answers for them: whoever has asked for the start sees them
 * in its view.</li>
 * <li>A claim to stand by needs no votes for the child. But a member takes one only when
 * a quorum has confirmed it after the last member left, so that the smaller side of a
 * split writes no rows that outdo those of the larger one.</li>
 * <li>An active replica that has to leave is stopped first, then another one is promoted
 * in the step in which it gives up its claim. If none stands by, the claim moves as it
 * is.</li>
 * <li>With handover the state goes to the replica that becomes active; to an owner that
 * has none only if nobody stands by, or somebody wants it there. A replica that stands by
 * moves cold: nobody waits for it.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.coordination;

import org.jspecify.annotations.NullMarked;
