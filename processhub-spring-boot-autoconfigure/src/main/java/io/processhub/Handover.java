package io.processhub;

/**
 * Implemented by a {@link ChildProcess} that has state. Such a child resumes from its
 * latest {@linkplain ChildContext#checkpoint(Object) checkpoint} when it is restarted or
 * taken over. Unless the migration strategy has {@code handover=false}, it also transfers
 * its current state when it moves to another member.
 * <p>
 * The state is serialized by a {@link StateSerializer}, by default as JSON, and must not
 * exceed {@code processhub.max-state-size}. Messages and idempotency keys need a
 * {@link State} instead.
 * <p>
 * The hub can {@linkplain #exportState undo} the unsaved changes of a call, alarm,
 * listener or scheduled method that throws. If a call throws an exception after saving a
 * state, that state is written. A child without {@code run} restarts if it does not
 * export its earlier state after {@link #importState} has undone a call. A change to its
 * alarm is undone too, unless the method saved a state or threw a business exception.
 * <p>
 * For a child with {@code run}, a failed call is undone only if the child has an alarm,
 * or this instance has called {@code save}. If its state has changed, the child then
 * restarts from its last saved state.
 * <p>
 * If the child is {@link Concurrent}, or a returned future fails later, other calls may
 * have used the bean. If its state has changed, the child then restarts from its last
 * saved state, except after a business exception.
 * <p>
 * If all copies of a state are lost with the child's member, the hub publishes a
 * {@link StateLostEvent}, because it cannot know whether the child had saved anything. To
 * detect the loss of passivated entities, each member remembers up to 1,000 of them, and
 * reports one that is still missing 30 seconds later. A conflict of a passivated entity
 * is reported at its next activation. The warnings are throttled, and further children
 * are logged at {@code INFO} as {@code Lost state of child}.
 *
 * @param <S> the type of the state, preferably a record
 */
public interface Handover<S> {

    /**
     * Return the current state for a handover. This method is called after
     * {@link ChildProcess#run run} has returned and the calls in progress have ended. It
     * runs on a separate thread, which is interrupted after {@code
     * processhub.migration.hot-swap.handover-data-wait}.
     * <p>
     * If this method throws an exception, times out, or returns a state that cannot be
     * handed over, the child stays on its member by default, and {@code run} is called
     * again on the same instance. The hub retries the move after 10 seconds. If the
     * member is leaving, or if {@code
     * processhub.migration.hot-swap.on-handover-failure} is {@code move-without-state},
     * the child moves anyway and resumes from its latest checkpoint.
     * <p>
     * For a child without a {@code run} method, the hub also calls this method before
     * each call, so that it can undo the call's changes if it throws. For any other
     * child, it does so if the instance has made a confirmed write. The method must
     * therefore be quick and have no side effects.
     * <p>
     * After a failed export for a move, the hub logs a warning, publishes
     * {@code HandoverDelivered} with the outcome, and updates the meter
     * {@code processhub.handover}. If the child stays, it also publishes
     * {@code MigrationDeferred}.
     * @return the state, never {@code null}
     */
    S exportState();

    /**
     * Restore the latest saved state. This method is called before
     * {@link ChildProcess#run run}, on the same thread, and only if a state exists. If it
     * throws an exception, the child fails as if {@code run} had thrown it.
     * <p>
     * When a standby is promoted, this method is called on another thread while {@code
     * run} is executing. The role changes only after it has returned, so its writes are
     * visible to any thread that has observed the new role. The thread is interrupted if
     * the promotion is canceled.
     * <p>
     * For a child without a {@code run} method, this method is also called to undo the
     * unsaved changes of a call that has thrown an exception.
     * @param state the state to restore
     */
    void importState(S state);

    /**
     * Return whether the child should start without its saved state when that state
     * cannot be read, for example because an incompatible version of the application
     * wrote it. This method is called before {@link ChildProcess#run run}, on the same
     * thread.
     * @param unreadable the exception that describes why the state cannot be read
     * @return {@code true} to start without the state, which the next saved state then
     * replaces; {@code false} (the default) to fail and retain the state for a version
     * that can read it
     */
    default boolean beginsWithout(ChildStateException unreadable) {
        return false;
    }

    /**
     * Merge two states after a network partition during which the child ran on both
     * sides, which the {@code divergence} strategy allows.
     * <p>
     * This method is executed like a call to the child, concurrently with
     * {@link ChildProcess#run run}. The hub calls {@link #exportState} before it and
     * passes its result to {@link #importState}.
     * <p>
     * The merge waits behind the child's calls. If it has not begun after 30 seconds, the
     * other side's state is discarded with a warning. The hub does not merge the state of
     * a child that the other side has deleted or stopped.
     * @param mine the state of the surviving instance
     * @param theirs the state of the instance that was stopped
     * @return the state with which the child continues; {@code mine} by default
     */
    default S merge(S mine, S theirs) {
        return mine;
    }

    /**
     * Return whether the child may move now. If not, the hub checks again every 10
     * seconds, and moves the child anyway after {@code
     * processhub.migration.hot-swap.max-defer-time}. A child cannot defer a move when its
     * member is leaving. This method is called on a separate thread while the child is
     * running.
     * @return {@code true} (the default) to allow the move, {@code false} to defer it
     */
    default boolean readyToMove() {
        return true;
    }

}
