package io.processhub;

import java.util.Optional;

/**
 * A subscription to the stored state of a child or entity. Its listener receives the
 * current state and then later ones, but never an older or rolled-back one. The watch
 * continues through moves, crashes and passivation, and does not keep an entity active.
 * <p>
 * A subscription to the {@linkplain ChildProgress progress} of running work has the same
 * type, although its values are not stored.
 *
 * @see ProcessHubOperations#watch
 * @see StoredEntities#watch
 */
public interface StateWatch extends AutoCloseable {

    /**
     * End the watch. An invocation of the listener that has already begun is not
     * interrupted.
     */
    @Override
    void close();

    /**
     * Receives the states of a watch, one at a time, on a virtual thread.
     *
     * @param <S> the type of the state
     */
    @FunctionalInterface
    interface Listener<S> {

        /**
         * Handle a state. This method may block; it then skips to the latest state, and
         * delays no other listener.
         * @param state the state, or an empty optional if none is stored
         * @throws Exception to end the watch
         */
        void onState(Optional<S> state) throws Exception;

    }

}
