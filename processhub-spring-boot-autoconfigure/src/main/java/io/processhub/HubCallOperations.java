package io.processhub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Operations that call children and entities, send them messages and access their stored
 * state. A call runs at most once and returns a reply. A {@linkplain #send(HubMessage)
 * stored message} runs later and takes effect exactly once.
 *
 * <pre>
 * long balance = hub.entity(WalletApi.class, "ada").balance();
 * hub.send(WalletApi.class, "ada", (wallet) -&gt; wallet.deposit(70));
 * </pre>
 * <p>
 * {@link ProcessHubOperations} says which methods block. The exact rules are in
 * {@code docs/reference/calls.md} and {@code docs/reference/messages.md}.
 */
public interface HubCallOperations {

    /** The default timeout of calls to children, 10 seconds. */
    Duration DEFAULT_CALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Send a message to a child and discard the reply, with a timeout of 10 seconds. The
     * message is not stored.
     * @param id the child ID
     * @param message the message
     * @return a future that completes when the child has handled the message
     * @see #ask(String, Object, Class, Duration)
     */
    default CompletableFuture<Void> tell(String id, Object message) {
        return ask(id, message, Void.class, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to a child and return its reply, with a timeout of 10 seconds.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @return a future for the reply
     * @see #ask(String, Object, Class, Duration)
     */
    default <R> CompletableFuture<R> ask(String id, Object message, Class<R> reply) {
        return ask(id, message, reply, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to a child that implements {@link MessageReceiver}, on whichever
     * member it runs, and return its reply. Both are transferred as JSON.
     * <p>
     * Calls from this member to one child are executed in order, and each at most once.
     * They wait while the child moves, restarts or is taken over.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @param timeout the total timeout of the call, including any time spent waiting
     * @return a future that completes with the reply, or fails with a
     * {@link ChildCallException}
     * @throws IllegalArgumentException if the timeout is not positive or exceeds 365 days
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    <R extends @Nullable Object> CompletableFuture<R> ask(String id, Object message, Class<R> reply, Duration timeout);

    /**
     * Send a message to every replica of a child, with a timeout of 10 seconds.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @return a future for each replica's reply, by member
     * @see #askAll(String, Object, Class, Duration)
     */
    default <R> Map<MemberId, CompletableFuture<R>> askAll(String id, Object message, Class<R> reply) {
        return askAll(id, message, reply, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to every replica of a child that implements {@link MessageReceiver},
     * including standbys. Unlike {@link #ask}, this method does not wait for a replica
     * that is moving or restarting.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @param timeout the timeout for each reply
     * @return a future for each replica's reply, by member, each of which may fail with
     * its own {@link ChildCallException}; empty if the child is not running anywhere
     * @throws IllegalArgumentException if the timeout is not positive or exceeds 365 days
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     */
    <R extends @Nullable Object> Map<MemberId, CompletableFuture<R>> askAll(String id, Object message, Class<R> reply,
            Duration timeout);

    /**
     * Create a thread-safe, reusable proxy that calls a child through an interface. Each
     * invocation has the guarantees of {@link #ask(String, Object, Class, Duration)}, and
     * a timeout of 10 seconds unless {@link CallTimeout} specifies another.
     * <p>
     * Methods that return a {@link CompletableFuture} return immediately, and those that
     * return a Reactor type call the child on subscription. All others, including
     * {@code void} methods, block until the child has responded.
     * <p>
     * The proxy throws the exceptions in a method's {@code throws} clause as their own
     * type, and a {@link ChildCallException} if the call fails otherwise.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface, or has no
     * method that a child can serve
     */
    <T> T client(Class<T> api, String id);

    /**
     * Create a {@linkplain #client(Class, String) client} with the given timeout.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @param timeout the timeout of each call; positive and at most 365 days
     * @return the proxy
     */
    <T> T client(Class<T> api, String id, Duration timeout);

    /**
     * Create a {@linkplain #client(Class, String) client} with the given options.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @param options the timeout and idempotency key of the calls
     * @return the proxy
     */
    <T> T client(Class<T> api, String id, CallOptions options);

    /**
     * Create a proxy that calls an entity, and behaves like a
     * {@linkplain #client(Class, String) client}. The first call activates the entity on
     * one member, with the state that it last had.
     * @param <T> the interface type
     * @param api an interface that exactly one {@linkplain HubProcess#idleTimeout()
     * entity type} implements
     * @param id the ID of the entity, unique within its type
     * @return the proxy
     * @throws IllegalArgumentException if no entity type or more than one implements
     * {@code api}, or if the ID is blank or too long
     */
    default <T> T entity(Class<T> api, String id) {
        return entity(api, id, CallOptions.defaults());
    }

    /**
     * Create a proxy that calls an entity, with the given options.
     * @param <T> the interface type
     * @param api an interface that the entity implements
     * @param id the ID of the entity, unique within its type
     * @param options the timeout, idempotency key and entity type of the calls
     * @return the proxy
     * @throws IllegalArgumentException if the entity type is unknown or ambiguous, or if
     * the ID is blank or too long
     * @see #entity(Class, String)
     */
    <T> T entity(Class<T> api, String id, CallOptions options);

    /**
     * Delete the state, alarm and idempotency keys of an entity, and its messages to
     * itself, in order with its calls. In a writing Spring transaction, the deletion
     * takes effect only if that commits.
     * <p>
     * The deletion first waits for the caller's due messages to the entity. Other
     * messages remain, and activate a new entity; {@link #erase} removes them too. See
     * {@code docs/reference/entities.md}.
     * @param api an interface that exactly one entity type implements
     * @param id the ID of the entity
     * @return a future that completes when the deletion is confirmed, or fails with a
     * {@link ChildCallException}. If the caller's message remains, it fails with a
     * {@link ProcessHubException}.
     * @throws IllegalArgumentException for the same reasons as
     * {@link #entity(Class, String)}
     */
    default CompletableFuture<Void> deleteEntity(Class<?> api, String id) {
        return deleteEntity(api, id, CallOptions.defaults());
    }

    /**
     * Delete an entity, with the given options.
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param options the timeout and entity type; an idempotency key is ignored
     * @return a future that completes when the deletion is confirmed
     * @throws IllegalArgumentException for the same reasons as
     * {@link #entity(Class, String, CallOptions)}
     * @see #deleteEntity(Class, String)
     */
    CompletableFuture<Void> deleteEntity(Class<?> api, String id, CallOptions options);

    /**
     * Erase what the hub stores about some entities, including the messages to and from
     * them, or about a group of messages. Stop their traffic first, and repeat the
     * erasure after a failure or a crash. In a writing Spring transaction, it begins
     * after the commit. See {@code docs/guides/erasure.md}.
     * @param selector what to erase
     * @return a future that completes when nothing selected remains, and fails if the hub
     * cannot achieve that
     * @throws IllegalArgumentException if no member has the entity type, or the ID is too
     * long
     * @throws ProcessHubException if this member is not running or has no quorum, or if
     * the erasure selects the message that the calling thread is executing
     */
    CompletableFuture<ErasureResult> erase(ErasureSelector selector);

    /**
     * Return access to the stored states of an entity type.
     * @param <S> the type of the state
     * @param api an interface that exactly one entity type of this member implements
     * @param stateType the class of the state
     * @return the stored entities
     */
    <S> StoredEntities<S> entities(Class<?> api, Class<S> stateType);

    /**
     * Return access to the stored states of a named entity type.
     * @param <S> the type of the state
     * @param type the value of the type's {@link HubProcess} annotation
     * @param stateType the class of the state
     * @return the stored entities
     */
    <S> StoredEntities<S> entities(String type, Class<S> stateType);

    /**
     * Watch the stored state of a child, which need not exist yet.
     * @param <S> the type of the state
     * @param id the ID of the child
     * @param stateType the class of the state
     * @param listener receives the states
     * @return the watch, which the caller must close
     */
    <S> StateWatch watch(String id, Class<S> stateType, StateWatch.Listener<S> listener);

    /**
     * Watch the progress that a child {@linkplain ChildWork#publishProgress publishes},
     * on whichever member it runs. The child need not exist yet, and its method security
     * does not apply. This method blocks for up to a second. See
     * {@code docs/reference/template.md} for what the listener receives.
     * @param <P> the type of the values
     * @param id the ID of the child
     * @param valueType the class of the published values
     * @param listener receives the progress
     * @return the watch, which the caller must close
     */
    <P> StateWatch watchProgress(String id, Class<P> valueType, StateWatch.Listener<ChildProgress<P>> listener);

    /**
     * Watch the progress of an entity without activating it, as
     * {@link #watchProgress(String, Class, StateWatch.Listener)} does for a child.
     * @param <P> the type of the values
     * @param api an interface that exactly one entity type implements
     * @param id the ID of the entity
     * @param valueType the class of the published values
     * @param listener receives the progress
     * @return the watch, which the caller must close
     */
    <P> StateWatch watchProgress(Class<?> api, String id, Class<P> valueType,
            StateWatch.Listener<ChildProgress<P>> listener);

    /**
     * Send a message to an entity.
     * @param <T> the type of the interface
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param call invokes one method, for example {@code (wallet) -> wallet.deposit(100)}
     * @return the ID of the message
     * @see #send(HubMessage)
     */
    default <T> String send(Class<T> api, String id, HubMessage.Call<T> call) {
        return send(HubMessage.toEntity(api, id, call));
    }

    /**
     * Store a call that takes effect exactly once. Within a call to a child, the message
     * is committed with that call. Elsewhere, it joins the current Spring transaction, or
     * is committed at once if there is none. This method blocks, but does not wait for
     * the receiver.
     * @param message the message
     * @return the ID of the message
     * @throws IllegalArgumentException if the receiver's type is unknown or cannot
     * receive the message, or if the arguments are too large or cannot be serialized
     * @throws ProcessHubException if the hub has no store for messages, the receiver's
     * backlog is full, or the message cannot be part of the current transaction
     * @throws RuntimeException if the database is unavailable
     */
    String send(HubMessage message);

    /**
     * Cancel an entity's pending {@linkplain HubMessage#named named} message, if it has
     * one. The cancellation is committed like a {@linkplain #send(HubMessage) message}.
     * An attempt that has begun can still take effect, but is not retried.
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param name the name of the message
     */
    void cancelMessage(Class<?> api, String id, String name);

    /**
     * Cancel a child's pending {@linkplain HubMessage#named named} message, if it has
     * one.
     * @param id the ID of the child
     * @param name the name of the message
     * @see #cancelMessage(Class, String, String)
     */
    void cancelMessage(String id, String name);

    /**
     * {@linkplain #cancelMessage(Class, String, String) Cancel} an entity's named
     * message, and optionally interrupt its running method once the cancellation has
     * committed. A method that returns despite the interrupt takes effect.
     * @param api an interface that the entity implements
     * @param id the ID of the entity
     * @param name the name of the message
     * @param interrupt whether to interrupt a running attempt
     */
    void cancelMessage(Class<?> api, String id, String name, boolean interrupt);

    /**
     * Cancel a child's named message, as
     * {@link #cancelMessage(Class, String, String, boolean)} does for an entity.
     * @param id the ID of the child
     * @param name the name of the message
     * @param interrupt whether to interrupt a running attempt
     */
    void cancelMessage(String id, String name, boolean interrupt);

    /**
     * Pause some messages on all members until they are {@linkplain #resumeMessages
     * resumed}. The pause takes effect within about a second. Running messages complete,
     * and sending still succeeds.
     * <p>
     * This method blocks while it stores the pause, outside the current transaction.
     * @param messages the messages to pause
     * @return the pause
     * @throws IllegalArgumentException if no member has the type or the limit
     * @throws ProcessHubException if the hub has no store for messages
     * @throws RuntimeException if the database is unavailable
     */
    MessagePause pauseMessages(MessageSelector messages);

    /**
     * Pause some messages for a time.
     * @param messages the messages to pause
     * @param duration how long the pause lasts, at most 365 days
     * @return the pause
     * @see #pauseMessages(MessageSelector)
     */
    MessagePause pauseMessages(MessageSelector messages, Duration duration);

    /**
     * End the pauses that have an equal selector, including those that a receiver has set
     * with a {@link MessagePostponedException}. Other pauses of the same messages
     * continue. This method blocks.
     * @param messages the selector of the pauses
     * @return whether there was such a pause
     */
    boolean resumeMessages(MessageSelector messages);

    /**
     * Read the current pauses of messages from the database. This method blocks.
     * @return the pauses, oldest first
     */
    List<MessagePause> messagePauses();

}
