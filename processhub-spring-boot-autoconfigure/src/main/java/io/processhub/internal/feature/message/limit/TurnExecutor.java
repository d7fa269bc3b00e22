package io.processhub.internal.feature.message.limit;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.LimitMessage.TurnState;
import io.processhub.internal.storage.store.Lane;

/** Executes the message of a limited turn. */
public interface TurnExecutor {

    /**
     * Attempt a receiver's next message in a lane. This method blocks, and reports its
     * own failures.
     * @return how the turn has ended
     */
    TurnState execute(ChildKey receiver, Lane lane, TurnPermits permits);

}
