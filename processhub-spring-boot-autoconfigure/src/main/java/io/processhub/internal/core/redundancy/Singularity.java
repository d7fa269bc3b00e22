package io.processhub.internal.core.redundancy;

import io.processhub.RedundancyStrategy;
import io.processhub.Role;

/**
 * {@link RedundancyStrategy} that runs a single, active instance of each child. This is
 * the default strategy. If a child has its own number of replicas, the additional ones
 * are standbys.
 */
public final class Singularity implements RedundancyStrategy {

    @Override
    public int copies(int members) {
        return 1;
    }

    @Override
    public Role role(int owner) {
        return Role.ACTIVE;
    }

}
