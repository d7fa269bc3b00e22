/**
 * <b>What follows the end of an incarnation?</b> Unless it was told to stop, or has
 * failed on its arrival and is passed on, {@link RestartHistory} decides: a restart after
 * a delay, removal, or parking, which the registry shows as
 * {@link io.processhub.Claim.State#FAILED}. {@code coordination.LocalChild.exited} asks
 * it, {@code Restarts} starts the child again, and {@code Reconciler} writes it into the
 * row.
 *
 * <p>
 * <b>A child is parked</b> when its {@link io.processhub.RestartPolicy} asks for a
 * restart, and it has had {@code maxRestarts} of them {@code within} the policy's time.
 * Where the policy says {@code RELOCATE}, {@code coordination.UnfitChildren} first offers
 * it to another member. A parked child keeps its claim, and calls to it fail at once. It
 * runs again after a restart by hand, with new arguments, or on another member.
 */
@NullMarked
package io.processhub.restart;

import org.jspecify.annotations.NullMarked;
