/**
 * Runs a hub on one member: its event loop, its lifecycle and the application's requests.
 * The {@code coordination} package makes the decisions, and this package executes them.
 * Start with {@link LocalHub}, and with {@link HubRun}, which assembles the parts.
 * <p>
 * <b>Threading model</b>
 * <ul>
 * <li>{@link HubLoop} is a single platform thread that owns the hub's state and never
 * blocks. Strategies are called on it, so they must not block either.</li>
 * <li>Each child's {@code run} method has its own thread: a virtual thread, or a platform
 * thread if the child type is CPU-bound.</li>
 * <li>Each call to a child gets a thread of the same kind. By default, calls to one child
 * run sequentially.</li>
 * <li>Each child source, each completion of a caller's future and each operation that
 * waits for a store or a bean gets a virtual thread.</li>
 * <li>Listeners and hooks receive events in order on virtual threads.</li>
 * <li>Hazelcast's threads deliver messages and execute registry commands.</li>
 * <li>Call timeouts, load sampling and the watchdogs use platform threads, so that they
 * keep working while children occupy all carrier threads of the virtual thread scheduler.
 * The watchdogs monitor stuck children, those carrier threads, Hazelcast and application
 * startup.</li>
 * </ul>
 * <p>
 * <b>Design notes</b>
 * <ul>
 * <li>Hazelcast's own shutdown hook is disabled. Children are handed over before anything
 * else closes, because executors reject tasks once the application context is
 * closing.</li>
 * <li>The hub starts before the application is ready, so that {@code ApplicationRunner}
 * beans can use it. The member is cordoned until the application is ready. Starting a
 * child lifts the cordon immediately, since a sole member would otherwise have to reject
 * the start.</li>
 * <li>A restarted hub is a new member with a new boot ID. It uses the same Hazelcast
 * node, so responses to requests from before the restart may still arrive. Request
 * numbers therefore start 2<sup>40</sup> higher after each restart.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.member.hub;

import io.processhub.internal.member.loop.HubLoop;
import org.jspecify.annotations.NullMarked;
