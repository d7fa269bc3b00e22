/**
 * <b>How does a hub fare, in figures?</b> A meter is added in one of the {@code bind}
 * methods of {@link HubMeters}. One that counts events also needs a {@code hear} method
 * there, and a listener for that kind of event in {@link MeteredHubs}. The table of all
 * meters is in {@code docs/operations.md}, and {@code HubMetersTest} compares.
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
package io.processhub.metrics;

import org.jspecify.annotations.NullMarked;
