/**
 * Adapts a bean that keeps its state in its own fields to the journal and to the commit
 * of a call. Start with {@link HandoverBinding}.
 */
@NullMarked
package io.processhub.internal.execution.handover;

import org.jspecify.annotations.NullMarked;
