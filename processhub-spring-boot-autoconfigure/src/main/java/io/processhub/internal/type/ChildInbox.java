package io.processhub.internal.type;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs local tasks on one incarnation of a child, in order with its calls. */
public interface ChildInbox {

    /**
     * Queue a task without blocking.
     * @param operation the name of the task, for logs and traces
     * @param task the task, which receives the child's bean
     * @return whether the task was executed, which happens only while the child is active
     */
    CompletableFuture<Boolean> submit(String operation, Consumer<Object> task);

}
