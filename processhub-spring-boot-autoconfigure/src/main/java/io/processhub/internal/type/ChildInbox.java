package io.processhub.internal.type;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Runs local tasks on one incarnation of a child, in order with its calls. */
public interface ChildInbox {

    /**
     * Queue a task without blocking.
     * @param operation its name, for logs and traces
     * @param task receives the bean of the child
     * @return whether it was executed, which it is only while the child is active
     */
    CompletableFuture<Boolean> submit(String operation, Consumer<Object> task);

}
