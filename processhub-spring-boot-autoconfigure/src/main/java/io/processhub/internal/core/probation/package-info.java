/**
 * Lets a joining member prove that it can run its child types and poll its sources, if
 * necessary with borrowed children. Start reading at {@link Probation}.
 */
@NullMarked
package io.processhub.internal.core.probation;

import org.jspecify.annotations.NullMarked;
