package io.processhub.internal.execution.type;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

import io.processhub.internal.execution.chain.Kind;

/**
 * Runs tasks, such as event listeners and scheduled methods, on a child that is running
 * on this member. The tasks are queued in order with the child's calls.
 */
public interface ChildInbox {

    /**
     * Queue a task without blocking.
     * @param operation the name of the task, for logs and traces
     * @param retried whether the caller submits the task again if it is not executed.
     * Such a task does not begin on a member that is leaving.
     * @param task the task, which receives the child's bean
     * @return whether the task was executed, which happens only while the child is active
     */
    CompletableFuture<Boolean> submit(Kind kind, String operation, boolean retried, Consumer<Object> task);

    /** Report that the work of the current task continues until a stage completes. */
    void continuesUntil(CompletionStage<?> result);

}
