package io.processhub;

/**
 * Implemented by a {@link ChildProcess} that is notified of its role. The exact rules are
 * in {@code docs/reference/replicas.md}.
 */
public interface RoleAware {

    /**
     * Receive the role of this replica before {@code run} begins, and after a promotion
     * while {@code run} continues. The only active replica also receives
     * {@link Role#PASSIVE} when it ends.
     * @param role the current role
     * @throws Exception if the callback fails; the exception is only logged
     */
    void onRole(Role role) throws Exception;

}
