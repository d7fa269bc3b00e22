/**
 * Decides the steps of a planned move, in which a running member passes a child or its
 * active role to another. Start reading at {@link Migration}.
 */
@NullMarked
package io.processhub.internal.core.move;

import org.jspecify.annotations.NullMarked;
