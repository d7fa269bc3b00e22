package io.processhub;

/**
 * Implemented by a child that keeps its state in its own fields. The child transfers its
 * current state when it moves, and resumes from its latest
 * {@linkplain ChildContext#checkpoint(Object) checkpoint} after a restart or takeover.
 * <p>
 * The state is serialized by a {@link StateSerializer}, by default as JSON. Messages and
 * idempotency keys need a {@link State} instead. See {@code docs/reference/handover.md}
 * for threads, timeouts and failures.
 *
 * @param <S> the type of the state, preferably a record
 */
public interface Handover<S> {

    /**
     * Return the current state. For a move, this method is called after
     * {@link ChildProcess#run run} and all calls have ended. If it throws or times out,
     * the child stays on its member by default.
     * <p>
     * The hub may also call it before each call, so it must be quick and have no side
     * effects.
     * @return the state, never {@code null}
     */
    S exportState();

    /**
     * Restore the latest saved state, if one exists, before {@link ChildProcess#run run}
     * begins. An exception fails the child.
     * <p>
     * This method is also called to undo a failed call and, while {@code run} is
     * executing, to promote a standby.
     * @param state the state to restore
     */
    void importState(S state);

    /**
     * Return whether the child should start without its saved state when that state
     * cannot be read.
     * @param unreadable describes why the state cannot be read
     * @return {@code true} to start without the state, which the next saved state then
     * replaces; {@code false} (the default) to fail and retain it
     */
    default boolean beginsWithout(ChildStateException unreadable) {
        return false;
    }

    /**
     * Merge two states after a network partition during which the child ran on both
     * sides. This method is executed like a call, concurrently with
     * {@link ChildProcess#run run}.
     * @param mine the state of the surviving instance
     * @param theirs the state of the instance that was stopped
     * @return the state to pass to {@link #importState}; {@code mine} by default
     */
    default S merge(S mine, S theirs) {
        return mine;
    }

    /**
     * Return whether the child may move now. This method is called on a separate thread
     * while the child is running. It defers a move for at most
     * {@link MigrationStrategy#maxDeferTime()}, and not at all if the member is leaving.
     * @return {@code true} (the default) to allow the move
     */
    default boolean readyToMove() {
        return true;
    }

}
