/**
 * The chain through which the application's code runs. {@link Step} is the ordered list
 * of protections, {@link Kind} is the table that selects them, and {@link Execution}
 * applies them to one invocation. To add a protection, add a step and name it in the
 * table.
 * <p>
 * A step does not call the next one. It acts and registers what has to be undone, so the
 * chain adds no stack frames below a method that runs as long as its child.
 */
@NullMarked
package io.processhub.internal.execution.chain;

import org.jspecify.annotations.NullMarked;
