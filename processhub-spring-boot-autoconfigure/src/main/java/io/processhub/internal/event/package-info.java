/**
 * <b>Who hears what happens?</b> Hooks and listeners of the application, each on a thread
 * of its own, so that none holds up the hub.
 *
 * <p>
 * <b>From the hub</b>
 * <ul>
 * <li>{@link HubListener}: hears it first, and must not wait</li>
 * </ul>
 *
 * <p>
 * <b>To the application</b>
 * <ul>
 * <li>{@link Hooks}, {@link HookLine}: hooks, in the order of their priorities</li>
 * <li>{@link EventRelay}, {@link EventListeners}: Spring application events</li>
 * <li>{@link EventQueue}: what waits for those who listen</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.event;

import org.jspecify.annotations.NullMarked;
