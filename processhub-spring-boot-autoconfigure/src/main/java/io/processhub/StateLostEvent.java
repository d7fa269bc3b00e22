package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * A Spring application event that reports the loss of stored state. It is published on
 * the member that detects the loss. It is not a {@link ProcessHubEvent}, so hooks do not
 * receive it.
 * <p>
 * See {@code docs/production/lost-state.md} for the causes and their prevention, and
 * {@code docs/reference/state.md} for the state that survives a network partition.
 *
 * @param key the child ID, or {@code null} if the loss concerns passivated entities,
 * whose IDs were lost with their states, or commits of the database
 * @param cause why the state was lost
 */
public record StateLostEvent(@Nullable ChildKey key, Cause cause) {

    /** Why a state was lost. */
    public enum Cause {

        /**
         * All members that held the state are down or unreachable, so the child starts
         * without it. The state returns if one of them was only disconnected. This cause
         * is also reported if a failover or a restore has lost commits of the database.
         */
        NO_COPY,

        /**
         * The sides of a network partition, or two starts of the same ID, held different
         * states. One was kept, and it may lack changes that were made to the other.
         */
        CONFLICT

    }

}
