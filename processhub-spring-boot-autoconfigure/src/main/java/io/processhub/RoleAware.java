package io.processhub;

/**
 * Implemented by a {@link ChildProcess} that is notified of its role. The property {@code
 * processhub.redundancy.replication.signal}, or {@link RedundancyStrategy#signals} of a
 * custom strategy, selects the roles for which it is notified. By default, there are no
 * notifications, and a child reads {@link ChildContext#role()} instead.
 */
public interface RoleAware {

    /**
     * Receive the current role of this replica, before {@code run} begins and after each
     * change. Notifications are delivered one at a time and in order, on a separate
     * thread of the child. Meanwhile, {@code run} continues and already sees the new role
     * and epoch.
     * <p>
     * The thread is interrupted when the child has to stop, and the child does not count
     * as ended until this method has returned. However, {@code run} may return earlier.
     * Release resources that this method acquires when the bean is destroyed, which
     * happens after both have returned, rather than at the end of {@code run}.
     * @param role the current role
     * @throws Exception if the callback fails; the exception is logged and has no other
     * effect
     */
    void onRole(Role role) throws Exception;

}
