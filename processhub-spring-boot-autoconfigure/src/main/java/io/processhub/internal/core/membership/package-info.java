/**
 * A member's view of the other members and of its own pauses. {@link LocalMember} holds
 * the state that all decisions share.
 */
@NullMarked
package io.processhub.internal.core.membership;

import org.jspecify.annotations.NullMarked;
