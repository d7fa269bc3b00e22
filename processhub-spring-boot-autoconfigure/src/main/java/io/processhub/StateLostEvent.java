package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * A Spring application event that reports the loss of stored state. It is published on
 * the member that detects the loss. It is not a {@link ProcessHubEvent}, so hooks do not
 * receive it.
 * <p>
 * If only the stored copies are lost, a child that is still running writes its last saved
 * state again. A durable child silently reloads its state from the database, and loses at
 * most its pending checkpoints.
 *
 * <h2>Which state survives a network partition</h2>
 * <p>
 * Durable entities, and a {@link State} in the {@code jdbc} store, have a single row in
 * the database. For other children, the hub keeps one state when the sides reconnect:
 * <ul>
 * <li>If one side has the earlier state, and the other has none or began empty, the
 * earlier state is kept.</li>
 * <li>If only one side changed the state, the changed state is kept.</li>
 * <li>If both changed it, which only {@code divergence} allows, the state that was saved
 * more often is kept. See also {@link Handover#merge}.</li>
 * <li>If the application or an operator stopped the child on one side, it stops on both.
 * If it was then started again, the state of the new start is kept.</li>
 * <li>If one side deleted an entity, the deletion is kept, and so is anything that this
 * side saved afterwards.</li>
 * <li>If both sides started the same ID under {@code divergence}, the state of the
 * earlier start is kept. A start that failed on one side can end the child on the other,
 * and a new child can receive the state of a stopped one. The {@code jdbc} store prevents
 * all this, because it accepts only one start.</li>
 * </ul>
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
