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
     * happens next. <pre class="code">
     * while (child.isActive()) {
     *     poll(child.args());
     *     child.sleep(Duration.ofSeconds(1));
     * }
     * </pre>
     * <p>
     * This method runs on a dedicated thread, which is interrupted when the child has to
     * stop. Calls run concurrently with it. The exact rules are in
     * {@code docs/reference/children.md}.
     * @param child the context of this incarnation
     * @throws Exception if the child fails
     */
    void run(ChildContext<A> child) throws Exception;

}
