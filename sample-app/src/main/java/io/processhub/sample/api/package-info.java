/**
 * <b>The routes for monitors:</b> any member starts, stops and finds them, wherever they
 * run. Bodies are read in {@code sample.input}.
 *
 * <p>
 * <b>Requests</b>
 * <ul>
 * <li>{@link MonitorController}, {@link Monitors}: the routes, and what they ask of the
 * hub</li>
 * <li>{@link Upload}: a body, up to a limit</li>
 * <li>{@link MonitorMode}: are there replicas that stand by?</li>
 * </ul>
 *
 * <p>
 * <b>Answers</b>
 * <ul>
 * <li>{@link MonitorRow}, {@link MonitorPage}: monitors as the registry has them</li>
 * <li>{@link MonitorReport}: one with what it found</li>
 * <li>{@link StartReport}: what became of a start</li>
 * <li>{@link Problems}, {@link ProblemAdvice}: what went wrong</li>
 * </ul>
 *
 * <p>
 * <b>Between members</b>
 * <ul>
 * <li>{@link InternalController}: what they ask each other</li>
 * <li>{@link MonitorResults}: asks for results where the monitors run</li>
 * <li>{@link OwnerController}, {@link OwnerClient}: reaches the member of a monitor
 * through the load balancer</li>
 * </ul>
 */
@NullMarked
package io.processhub.sample.api;

import org.jspecify.annotations.NullMarked;
