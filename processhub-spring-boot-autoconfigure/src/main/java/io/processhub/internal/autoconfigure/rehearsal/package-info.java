/**
 * Runs a temporary cluster during a training run, so that the AOT cache contains the
 * classes and method profiles of starts, calls, moves and takeovers.
 */
@NullMarked
package io.processhub.internal.autoconfigure.rehearsal;

import org.jspecify.annotations.NullMarked;
