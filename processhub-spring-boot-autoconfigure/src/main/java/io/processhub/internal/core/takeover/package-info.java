/**
 * Decides when this member takes a child's claim, in particular from a member that has
 * crashed, and when it gives one up. {@link ClaimReconciler} checks each child's claims,
 * and {@link ClaimDecisions} decides.
 * <p>
 * When a member dies, Hazelcast reports a node list without it, and the member is marked
 * as departed. Each member then determines the new owners of its children. An owner takes
 * the claim with a compare-and-set, or promotes its standby. Under a quorum strategy, the
 * voters must first reserve the child for that owner, which they do when the dead
 * member's lease has expired. When the registry map confirms the new claims, the children
 * are started.
 */
@NullMarked
package io.processhub.internal.core.takeover;

import org.jspecify.annotations.NullMarked;
