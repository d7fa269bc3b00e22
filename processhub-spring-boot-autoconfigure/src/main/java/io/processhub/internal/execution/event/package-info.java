/**
 * Delivers the events of a hub to the application. The hub passes each event to a
 * {@link HubListener}, which must not block. {@link Hooks} and {@link EventRelay} (for
 * Spring listeners) each put it into their own {@link EventQueue}, so that slow
 * application code delays neither the hub nor the other kind of subscriber.
 */
@NullMarked
package io.processhub.internal.execution.event;

import org.jspecify.annotations.NullMarked;
