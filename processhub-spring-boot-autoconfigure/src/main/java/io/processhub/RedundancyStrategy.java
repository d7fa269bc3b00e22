package io.processhub;

/**
 * Strategy that determines the number of replicas of each child and their roles. Either
 * all replicas are active, or the first owner's replica is active and the others are
 * standbys. An implementation must return the same results on every member and at all
 * times. It must be thread-safe and must not block.
 */
public interface RedundancyStrategy {

    /**
     * Return the number of replicas of each child that has no
     * {@linkplain ChildSpec#replicas(int) number of its own}. Entities and schedules
     * always have one instance.
     * @param members the number of members that run the hub; it can be any positive
     * number, because the hub also evaluates hypothetical cluster sizes
     * @return the number of replicas, at least 1; if there are fewer members, each member
     * runs one replica
     */
    int copies(int members);

    /**
     * Return the initial role of a replica, before any promotion. The first owner's
     * replica is active.
     * @param owner the zero-based position of the replica's member among the owners
     * @return the role
     */
    Role role(int owner);

    /**
     * Return whether at most one replica of a child may be active. If so, another replica
     * takes its place when it is lost, and under a quorum strategy only a quorum can
     * activate a replica.
     * @return {@code true} if there is at most one active replica; by default derived
     * from {@link #copies} and {@link #role}
     */
    default boolean hasOneActive() {
        return copies(Integer.MAX_VALUE) == 1 || role(1) == Role.PASSIVE;
    }

    /**
     * Return whether a {@link RoleAware} child is notified when it gets the given role.
     * @param role the new role
     * @return {@code true} (the default) to notify the child
     */
    default boolean signals(Role role) {
        return true;
    }

}
