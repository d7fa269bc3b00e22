/**
 * <b>What follows the end of an incarnation?</b> Unless it was told to stop, or has
 * failed on its arrival and is passed on, {@link RestartHistory} decides: a restart after
 * a delay, removal, or parking, which the registry shows as
 * {@link io.processhub.Claim.State#FAILED}. {@code coordination.LocalChild.exited} asks
 * it, {@code Restarts} starts the child again, and {@code Reconciler} writes it into the
 * row. A {@link QuarantineMark} holds back a child that may have crashed its members.
 */
@NullMarked
package io.processhub.internal.restart;

import org.jspecify.annotations.NullMarked;
