/**
 * Child types: the application's beans that are annotated with
 * {@link io.processhub.HubProcess}. This package finds and validates them, converts their
 * arguments, describes their callable methods, and runs their event listeners and
 * scheduled methods in order with their calls.
 * <p>
 * Start with {@link ChildTypes} and its implementation, {@link SpringChildTypes}.
 * {@link ChildClient} is the proxy through which callers invoke a child.
 */
@NullMarked
package io.processhub.internal.execution.type;

import org.jspecify.annotations.NullMarked;
