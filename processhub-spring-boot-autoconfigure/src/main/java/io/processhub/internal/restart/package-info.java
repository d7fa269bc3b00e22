/**
 * Supports the decision of what happens when an incarnation ends. Unless the child was
 * asked to stop, or failed to start after a migration and is relocated,
 * {@link io.processhub.restart.RestartHistory} chooses between a delayed restart,
 * removal, and parking. The registry shows a parked child as
 * {@link io.processhub.Claim.State#FAILED}. The {@code coordination} package executes the
 * decision and writes it to the child's record. A {@link QuarantineMark} holds back a
 * child that may have crashed its members.
 */
@NullMarked
package io.processhub.internal.restart;

import org.jspecify.annotations.NullMarked;
