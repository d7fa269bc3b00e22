/**
 * Observes the threads that run application code: calls that do not return, carrier
 * threads that are monopolized, and threads that are exiting the JVM. Start with
 * {@link ExecutionMonitor}.
 * <p>
 * When CPU-bound children occupy all carriers, the hub adds carriers to the JVM's
 * scheduler. Dedicated threads for the hub would keep the hub running, but the other
 * children would still starve.
 */
@NullMarked
package io.processhub.internal.execution.monitor;

import org.jspecify.annotations.NullMarked;
