/**
 * <b>How does a hub fare, in figures?</b> {@link HubMeters} says how a meter is added.
 *
 * <p>
 * <b>Meters</b>
 * <ul>
 * <li>{@link HubMeters}: those of one hub</li>
 * <li>{@link MeteredHubs}: those of all hubs of an application</li>
 * <li>{@link ChildCounts}, {@link MoveTimes}: what is counted for them</li>
 * </ul>
 *
 * <p>
 * <b>Traces</b>
 * <ul>
 * <li>{@link ObservedChildren}: starts, stops and calls</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.metrics;

import org.jspecify.annotations.NullMarked;
