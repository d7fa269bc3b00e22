package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * The work of a child: a long-running task that the hub runs and supervises. Annotate the
 * implementing class, or the bean method that returns it, with {@link HubProcess}.
 *
 * @param <A> the type of the child's arguments, typically a record that can be serialized
 * as JSON, or {@link Void} if the child takes none
 */
@FunctionalInterface
public interface ChildProcess<A extends @Nullable Object> {

    /**
     * Do the child's work until it completes or is stopped. Returning counts as
     * completion and throwing as failure, and the {@link RestartPolicy} determines what
     * happens next.
     * <p>
     * This method runs on a dedicated thread, which is virtual unless
     * {@link HubProcess#computes()} is set. The thread is interrupted when the child has
     * to stop. An orderly stop or move first gives I/O in progress time to finish.
     * @param child the context of this incarnation
     * @throws Exception if the child fails; the failure is logged and recorded in the
     * registry
     */
    void run(ChildContext<A> child) throws Exception;

}
