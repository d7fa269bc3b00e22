/**
 * A whole cluster in one thread: real coordinators, simulated map, network and children,
 * from a seed. What must always hold is checked after every event.
 *
 * <p>
 * A failure names the command that replays it, with {@code -Dprocesshub.seed=42};
 * {@code -Dprocesshub.trace=k3} tells all that happens to a child in it. Begin with
 * {@link SimulationTest}.
 *
 * <p>
 * <b>Lives</b>
 * <ul>
 * <li>{@link Simulation}: the cluster, with its {@link Setup} and its {@link Sides}</li>
 * <li>{@link SimNode}: one member, with {@link SimChildren}, {@link SimHandover} and
 * {@link SimMapCalls} in place of the runtime</li>
 * <li>{@link Chaos}, {@link Churn}: what happens to it at random; a {@link RandomLife} is
 * made of {@link Mishaps}</li>
 * <li>{@link Stage}, {@link Story}: what happens to it on purpose, in {@link VoterPlots},
 * {@link HolderPlots} and {@link ArbiterPlots}</li>
 * </ul>
 *
 * <p>
 * <b>Checks</b>
 * <ul>
 * <li>{@link Invariants}: after every event</li>
 * <li>{@link Settling}, {@link Audit}: at the end of a life</li>
 * <li>{@link Excuses}: what nobody can be blamed for</li>
 * </ul>
 *
 * <p>
 * <b>Planted mistakes</b>, to see that they are found
 * <ul>
 * <li>{@link Bug}: in what surrounds the coordinators</li>
 * <li>{@link Mutant}: in the protocol of leases and votes. Some of them are hidden by a
 * second line of defence; for each there is a {@link Story} in which it is the only
 * one</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.simulation;

import org.jspecify.annotations.NullMarked;
