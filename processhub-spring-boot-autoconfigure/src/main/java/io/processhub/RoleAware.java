package io.processhub;

/**
 * Implemented by a {@link ChildProcess} that is notified of its role. The property {@code
 * processhub.redundancy.replication.signal}, or {@link RedundancyStrategy#signals} of a
 * custom strategy, selects the roles for which it is notified. By default, it is notified
 * of both.
 */
public interface RoleAware {

    /**
     * Receive the role of this replica, before {@code run} begins and after a promotion.
     * Notifications are delivered one at a time and in order. After a promotion, they use
     * a separate thread of the child, while {@code run} continues and already sees the
     * new role and epoch.
     * <p>
     * The only active replica never becomes a standby. Whenever it ends, it receives
     * {@link Role#PASSIVE} after {@code run} has returned, and before its state is handed
     * over. If that handover fails, it resumes and receives {@link Role#ACTIVE} again.
     * <p>
     * The thread is interrupted when the child has to stop, and the child does not count
     * as ended until this method has returned. However, {@code run} may return earlier.
     * Unless this method releases its resources itself, release them when the bean is
     * destroyed, which happens after both have returned, rather than at the end of
     * {@code run}.
     * @param role the current role
     * @throws Exception if the callback fails; the exception is logged and has no other
     * effect
     */
    void onRole(Role role) throws Exception;

}
