/**
 * Queues and executes the calls to a child on this member, and detects deadlocks between
 * children. Start with {@link ChildMailbox}.
 * <p>
 * When a method returns a future, the child can immediately accept its next call.
 * Otherwise, a child whose reply depends on a later call would deadlock.
 */
@NullMarked
package io.processhub.internal.execution.mailbox;

import org.jspecify.annotations.NullMarked;
