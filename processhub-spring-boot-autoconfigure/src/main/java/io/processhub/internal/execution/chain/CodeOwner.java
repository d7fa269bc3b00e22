package io.processhub.internal.execution.chain;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.support.context.ThreadContext;
import org.jspecify.annotations.Nullable;

/**
 * The child whose code an {@link Execution} runs.
 *
 * @param type the child's type, or whatever else has one share of the connections
 * @param identity the value for {@link Step#IDENTITY}
 * @param transactions the value for {@link Step#TRANSACTION_OWNER}, or {@code null} if
 * the hub has no database
 * @param context the value for {@link Step#CURRENT_CHILD}
 */
public record CodeOwner(ChildKey key, String type, ExecutionMonitor monitor, ThreadContext.@Nullable Identity identity,
        ThreadContext.@Nullable Owner transactions, @Nullable ChildContext<?> context) {

}
