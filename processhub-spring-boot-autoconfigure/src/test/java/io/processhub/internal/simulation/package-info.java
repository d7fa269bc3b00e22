/**
 * A deterministic simulation of a whole cluster on one thread, with real coordinators and
 * a simulated map, network and children. Start with {@link SimulationTest}.
 * <p>
 * A seed determines each run. A failure prints the command that replays it, for example
 * with {@code -Dprocesshub.seed=42}. Add {@code -Dprocesshub.trace=k3} to trace every
 * event for one child.
 * <p>
 * {@link Chaos} and {@link Churn} inject random faults into a {@link Simulation}, while
 * {@link ScriptedScenario} defines scripted scenarios. {@link Invariants} are checked
 * after every event, and an {@link ConvergenceAudit} checks the settled cluster at the
 * end of a run. An {@link EntityRun} adds entities, their callers and their database.
 * <p>
 * Injected bugs verify that these checks work: a {@link Bug} breaks the simulated
 * environment, and a {@link Mutant} breaks the real classes. Some mutants are normally
 * masked by another safeguard. Each of these has a scenario in which the mutated rule is
 * the only protection.
 */
@NullMarked
package io.processhub.internal.simulation;

import org.jspecify.annotations.NullMarked;
