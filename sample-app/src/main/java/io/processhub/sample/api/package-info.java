/**
 * The REST API for monitors. Any member can start, stop and look up any monitor, wherever
 * it runs.
 * <p>
 * {@link MonitorController} defines the routes, and {@link Monitors} makes the
 * corresponding calls to the hub. Request bodies are parsed in the {@code sample.input}
 * package.
 */
@NullMarked
package io.processhub.sample.api;

import org.jspecify.annotations.NullMarked;
