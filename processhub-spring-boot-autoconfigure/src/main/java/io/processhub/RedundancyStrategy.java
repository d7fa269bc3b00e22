package io.processhub;

/**
 * Strategy that determines the number of replicas of each child and their roles. An
 * implementation must be thread-safe, must not block, and must always return the same
 * results on every member. {@code docs/reference/custom-strategies.md} has an example and
 * the exact rules.
 */
public interface RedundancyStrategy {

    /**
     * Return the number of replicas of each child that has no
     * {@linkplain ChildSpec#replicas(int) number of its own}.
     * @param members the actual or a hypothetical number of members
     * @return the number of replicas, at least 1
     */
    int copies(int members);

    /**
     * Return the initial role of a replica. The first owner's replica must be active, and
     * the others must all have the same role.
     * @param owner the zero-based position of the replica's member among the owners
     */
    Role role(int owner);

    /**
     * Return whether at most one replica of a child may be active. By default, this is
     * derived from {@link #copies} and {@link #role}.
     */
    default boolean hasOneActive() {
        return copies(Integer.MAX_VALUE) == 1 || role(1) == Role.PASSIVE;
    }

    /**
     * Return whether a {@link RoleAware} child is notified when it gets the given role.
     * The default is {@code true}.
     */
    default boolean signals(Role role) {
        return true;
    }

}
