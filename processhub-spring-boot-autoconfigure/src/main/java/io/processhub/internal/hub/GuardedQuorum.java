package io.processhub.internal.hub;

import io.processhub.Quorum;
import io.processhub.runtime.QuorumGuard;

/**
 * Keeps a guard at the number of members that the hub says must be together. Used by the
 * hub's loop only.
 */
final class GuardedQuorum {

    private final QuorumGuard guard;

    private final boolean arbitrated;

    private int told = -1;

    /**
     * Nothing was told to the guard yet.
     * @param arbitrated whether an arbiter strikes off whoever is missing: the guard
     * would notice that too late, and then one member is enough for it
     */
    GuardedQuorum(QuorumGuard guard, boolean arbitrated) {
        this.guard = guard;
        this.arbitrated = arbitrated;
    }

    void follow(Quorum quorum) {
        int required = this.arbitrated ? 1 : quorum.required();
        if (required != this.told) {
            this.told = required;
            this.guard.require(this.told);
        }
    }

}
