/**
 * Admits background work so that processors and database connections remain for calls.
 * {@link AdmissionPolicy} decides, and {@link BackgroundWork} runs the tasks.
 */
@NullMarked
package io.processhub.internal.support.background;

import org.jspecify.annotations.NullMarked;
