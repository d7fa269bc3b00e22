/**
 * Micrometer meters and observations for hubs. {@link HubMeters} explains how to add a
 * meter, and {@link ObservedChildren} traces starts, stops and calls.
 */
@NullMarked
package io.processhub.internal.spring.metrics;

import org.jspecify.annotations.NullMarked;
