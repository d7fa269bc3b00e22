/**
 * Decides when this member takes a child's claim, in particular from a member that has
 * crashed, and when it gives one up. {@link ClaimReconciler} checks each child's claims,
 * and {@link ClaimDecisions} decides.
 */
@NullMarked
package io.processhub.internal.core.takeover;

import org.jspecify.annotations.NullMarked;
