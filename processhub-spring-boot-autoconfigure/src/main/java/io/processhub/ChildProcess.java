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
     * <p>
     * Calls wait until this method first checks {@code isActive()}, sleeps or saves
     * state, so set the fields that they need before that. They wait for at most one
     * second.
     * <p>
     * Some child types never do any of these things, and would delay their calls after
     * every start. A member therefore shortens the wait to 10 ms for a type that has used
     * up the whole second. The full wait applies again, permanently, once any child of
     * that type has checked {@code isActive()}, slept or saved state on the member.
     * <p>
     * An idle thread is interrupted at once. It is idle while it sleeps, or waits for a
     * queue, latch, future, another child or an incoming connection. It is busy while it
     * computes, does socket or file I/O, or waits for a lock, a connection pool, the
     * JDK's {@code HttpClient} or {@code Mono.block()}. A busy thread is interrupted when
     * it becomes idle, or after three quarters of the grace period. Running calls have
     * the whole grace period.
     * <p>
     * Even a busy thread is interrupted at once if the member loses its lease or its
     * claim, or if the hub restarts the child because a call is blocked. Except in
     * {@link ChildContext#sleep}, the hub recognizes a wait by inspecting the stack. If
     * the wait ends just then, the interrupt hits the code after it.
     * <p>
     * An interrupt closes the socket on which a virtual thread is blocked, although a
     * database may still commit the write. A Spring transaction can commit while the
     * interrupt flag is set, unless the child has lost its lease.
     * <p>
     * An exception does not count as a failure while the member is leaving: the child
     * continues elsewhere, whatever its restart mode. After a restart, the last error
     * remains visible until the child has run for two seconds. If a child fails to start
     * after a move, it moves to another member, possibly its previous one, and stays
     * there until a member joins or leaves.
     * @param child the context of this incarnation
     * @throws Exception if the child fails; the failure is logged and recorded in the
     * registry
     */
    void run(ChildContext<A> child) throws Exception;

}
