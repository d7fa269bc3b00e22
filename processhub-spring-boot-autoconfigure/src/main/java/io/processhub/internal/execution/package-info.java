/**
 * Runs the application's code. {@code child} runs one incarnation, {@code call} routes a
 * call to it, {@code mailbox} executes the call, and {@code transaction} commits it.
 * Every child passes through this package, so optional behavior belongs in {@code
 * feature}.
 */
@NullMarked
package io.processhub.internal.execution;

import org.jspecify.annotations.NullMarked;
