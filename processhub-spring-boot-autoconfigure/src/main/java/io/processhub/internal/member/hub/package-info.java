/**
 * Starts and stops a hub with its application, and assembles the parts of each start.
 * Start reading at {@link LocalHub}, and then at {@link HubRun}.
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

import org.jspecify.annotations.NullMarked;
