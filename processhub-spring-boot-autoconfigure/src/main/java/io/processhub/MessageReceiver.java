package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * Implemented by a {@link HubProcess} class whose children receive messages through
 * {@link ProcessHubOperations#tell} and {@link ProcessHubOperations#ask}.
 *
 * @param <M> the message type, which must be serializable as JSON; for several kinds of
 * messages, use a sealed interface of records
 */
@FunctionalInterface
public interface MessageReceiver<M> {

    /**
     * Handle a message. Messages are delivered one at a time unless the class is
     * {@link Concurrent}, so this method must not wait for a call to the same child. It
     * runs concurrently with {@link ChildProcess#run(ChildContext)}, so data that both
     * use must be thread-safe.
     * @param message the message
     * @return the reply, which must be serializable as JSON, or a
     * {@link java.util.concurrent.CompletionStage} for it; the next message may be
     * delivered before such a stage completes
     * @throws Exception if handling fails; the caller receives the exception's type and
     * message in a {@link ChildCallException}
     */
    @Nullable Object receive(M message) throws Exception;

}
