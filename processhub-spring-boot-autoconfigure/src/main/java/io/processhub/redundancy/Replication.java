package io.processhub.redundancy;

import io.processhub.RedundancyStrategy;
import io.processhub.Role;

/**
 * {@link RedundancyStrategy} that runs several replicas of each child, each on a
 * different member. {@code docs/reference/replicas.md} has the rules for starts,
 * promotions and network partitions.
 *
 * @param factor the number of replicas
 * @param model whether all replicas are active or only one
 * @param signal which role changes a child is notified of
 */
public record Replication(Factor factor, Model model, Signal signal) implements RedundancyStrategy {

    /**
     * The number of replicas of each child.
     *
     * @param copies a fixed number from 1 to {@value #MOST}, or 0 for one replica on each
     * member of the hub
     */
    public record Factor(int copies) {

        /** The maximum fixed number of replicas. */
        public static final int MOST = 100;

        /** One replica on each member that runs the hub. */
        public static final Factor CLUSTER_SIZE = new Factor(0);

        static final String CLUSTER_SIZE_TEXT = "cluster-size";

        /**
         * Create a replication factor.
         * @throws IllegalArgumentException if {@code copies} is out of range
         */
        public Factor {
            if (copies < 0 || copies > MOST) {
                throw refused(Integer.toString(copies));
            }
        }

        /**
         * Parse a replication factor.
         * @param text a number from 1 to {@value #MOST}, or {@code cluster-size}
         * @return the factor
         * @throws IllegalArgumentException if the text is neither
         */
        public static Factor of(String text) {
            if (text.equals(CLUSTER_SIZE_TEXT)) {
                return CLUSTER_SIZE;
            }
            if (!text.matches("[1-9][0-9]{0,2}")) {
                throw refused(text);
            }
            return new Factor(Integer.parseInt(text));
        }

        private static IllegalArgumentException refused(String value) {
            return new IllegalArgumentException(
                    "factor: " + value + " (expected: a number from 1 to " + MOST + ", or " + CLUSTER_SIZE_TEXT + ")");
        }

    }

    /** Determines which replicas are active. */
    public enum Model {

        /** All replicas are active. */
        ACTIVE_ACTIVE,

        /** One replica is active, and the others are standbys. */
        ACTIVE_PASSIVE

    }

    /** Determines which role changes a child is notified of. */
    public enum Signal {

        /**
         * Children are not notified. They can read their role from the {@code
         * ChildContext}.
         */
        NONE,

        /** Children are notified when they become active. */
        ACTIVE,

        /** Children are notified when they become passive. */
        PASSIVE,

        /** Children are notified of every role that they receive. */
        ALL

    }

    @Override
    public int copies(int members) {
        return (this.factor.copies != 0) ? this.factor.copies : Math.max(1, members);
    }

    @Override
    public Role role(int owner) {
        return (owner == 0 || this.model == Model.ACTIVE_ACTIVE) ? Role.ACTIVE : Role.PASSIVE;
    }

    @Override
    public boolean signals(Role role) {
        return switch (this.signal) {
            case NONE -> false;
            case ACTIVE -> role == Role.ACTIVE;
            case PASSIVE -> role == Role.PASSIVE;
            case ALL -> true;
        };
    }

}
