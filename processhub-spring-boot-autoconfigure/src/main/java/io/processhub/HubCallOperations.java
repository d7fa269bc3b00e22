package io.processhub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import org.jspecify.annotations.Nullable;

/**
 * Operations that call children and entities, send them messages and access their stored
 * state. See {@link ProcessHubOperations} for the rules that apply to all operations.
 *
 * <h2>Validation of arguments</h2>
 * <p>
 * If the child's class is {@code @Validated} and an argument violates a constraint, the
 * method does not run. The caller receives a {@code ConstraintViolationException}, even
 * if Spring is configured to throw {@code MethodValidationException}. Other violations,
 * such as those of a return value, a JPA entity or a nested call, are ordinary failures
 * unless the method declares the exception.
 * <ul>
 * <li>A stored message is not retried. It becomes a dead letter, or its compensation is
 * sent. Avoid constraints such as {@code @PastOrPresent} on its arguments, because their
 * result depends on the receiver's clock and on how long the message has waited.</li>
 * <li>Under an idempotency key, the violations are stored as the call's result. A
 * corrected request needs a new key.</li>
 * </ul>
 * <p>
 * Each violation has its message, message template, property path and root bean class.
 * The message is in the default locale of the child's member. The invalid value, the
 * beans and the constraint descriptor are {@code null}, because a failure can be stored
 * and values can be confidential.
 *
 * <h2>Blocked calls</h2>
 * <p>
 * A call counts as blocked after {@code processhub.calls.blocked-after}. If a message's
 * receiver has a {@code timeout}, that time begins when the timeout expires. Otherwise,
 * it begins again whenever the method publishes progress.
 * <p>
 * If {@code processhub.calls.on-blocked} interrupts the call, the caller's exception or
 * the message's last error names that property. An entity's last error on the dashboard
 * shows only the method's exception, so check the log for the interrupt.
 * <p>
 * The hub's own reads and writes before and after the method are timed separately, and
 * are not interrupted. A slow one is logged with {@code has been waiting}, and also
 * appears in health and meters.
 * <p>
 * The hub also reads and writes within a method's transaction. An interrupt during SQL
 * closes the connection, which a slow database takes long to replace. If {@code
 * on-blocked} is {@code interrupt} or {@code restart}, the hub's statements and the wait
 * for their connection therefore do not count, up to three times {@code blocked-after} in
 * total. That time delays the report, and is not included in the reported duration. The
 * application's statements and the commit do count, as does the wait for a connection if
 * the child has no state.
 */
public interface HubCallOperations {

    /** The default timeout of calls to children, 10 seconds. */
    Duration DEFAULT_CALL_TIMEOUT = Duration.ofSeconds(10);

    /**
     * Send a message to a child without expecting a reply. The guarantees of
     * {@link #ask(String, Object, Class, Duration)} apply, with a timeout of 10 seconds.
     * The caller does not have to wait for the future.
     * @param id the child ID
     * @param message the message
     * @return a future that completes when the child has handled the message, or fails
     * with a {@link ChildCallException}
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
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
     * @return a future that completes with the reply, or fails with a
     * {@link ChildCallException}
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #ask(String, Object, Class, Duration)
     */
    default <R> CompletableFuture<R> ask(String id, Object message, Class<R> reply) {
        return ask(id, message, reply, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to a child that implements {@link MessageReceiver}, on whichever
     * member it runs, and return its reply.
     * <p>
     * Calls from this member to one child are executed in the order in which they were
     * made, and each at most once. They wait while the child moves, restarts or is taken
     * over. The message and the reply are transferred as JSON. Within one JVM, they are
     * copied in the same way unless they are immutable (strings, numbers, time values,
     * enums, and records of these).
     * <p>
     * {@code processhub.max-message-size} does not apply to values that are passed
     * without being copied.
     * <p>
     * For the limits under {@code processhub.calls}, the size of a call is about that of
     * its arguments as JSON, plus 256 bytes. Queued and outgoing calls are counted
     * separately, the latter until their response arrives. Expired calls are dropped from
     * the queue. A child with no waiting calls always accepts one, so that hanging
     * children cannot make it unreachable.
     * <p>
     * The calling member sheds load if calls of one method keep arriving faster than they
     * complete, nearly all replies take over a quarter of their timeout, and a new call
     * would time out. It then admits about one second's worth of them and fails the
     * others with {@code OVERLOADED}, until a second has passed without a rejection. One
     * busy child does not displace the calls to others.
     * <p>
     * The hub detects a deadlock if the children wait in a synchronous client method, or
     * in {@code join} or {@code get} on the call's future or one derived from it. This
     * includes a child that waits for a call to itself during a call, in its constructor
     * or while it stops. A child can safely call itself if it does not wait, or waits in
     * {@code run} while it is active.
     * <p>
     * With {@code processhub.calls.propagate-authentication}, the child sees the caller's
     * name as the principal, the authorities as strings, and whether the caller is
     * anonymous or remembered. Credentials, details and the principal object are never
     * copied. A denied call fails with {@code CHILD_THREW}, which
     * {@code processhub.calls.problem-details} converts to HTTP 403.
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
     * Send a message to every replica of a child, with a timeout of 10 seconds for each
     * reply.
     * @param <R> the reply type
     * @param id the child ID
     * @param message the message
     * @param reply the reply type
     * @return a future for each replica's reply, by member
     * @throws HubNotRunningException if the hub is not running on this member
     * @throws NoQuorumException if this member has no quorum
     * @see #askAll(String, Object, Class, Duration)
     */
    default <R> Map<MemberId, CompletableFuture<R>> askAll(String id, Object message, Class<R> reply) {
        return askAll(id, message, reply, DEFAULT_CALL_TIMEOUT);
    }

    /**
     * Send a message to every replica of a child that implements {@link MessageReceiver},
     * including standbys. Unlike {@link #ask}, this method sends the message once to each
     * replica that this member currently knows of. It does not wait for a replica that is
     * moving or restarting, and it is not ordered with other calls.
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
     * Create a proxy that calls a child through an interface that the child's class
     * implements. Each invocation has the guarantees of
     * {@link #ask(String, Object, Class, Duration)}, and a timeout of 10 seconds unless
     * {@link CallTimeout} specifies another.
     * <p>
     * Methods that return a {@link CompletableFuture} return immediately, and methods
     * that return a Reactor type call the child on subscription. All other methods,
     * including {@code void} methods, block until the child has responded and throw
     * {@link ChildCallException} if the call fails.
     * <p>
     * The proxy is cheap to create, thread-safe and reusable.
     * <p>
     * The interface can be generic. A default method that the child does not override
     * runs on the caller's side. The elements of a {@code Flux} arrive together when it
     * completes. A Kotlin {@code suspend} function suspends its caller. Methods that
     * return a {@code Stream} are not supported. If the child throws an exception, the
     * caller receives its type name, message and causes.
     * <p>
     * A {@code Flux} or Kotlin {@code Flow} must be finite. The child's member collects
     * all elements in memory, up to {@code processhub.max-message-size}, and the caller
     * receives them together. If the stream has not completed within the call's timeout,
     * the call fails with {@code TIMED_OUT}, and the hub cancels the stream.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface, or has no
     * method that a child can serve
     */
    <T> T client(Class<T> api, String id);

    /**
     * Create a proxy that calls a child through an interface, with the given timeout.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @param timeout the timeout of each call
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface or has no
     * method that a child can serve, or if the timeout is not positive or exceeds 365
     * days
     * @see #client(Class, String)
     */
    <T> T client(Class<T> api, String id, Duration timeout);

    /**
     * Create a proxy that calls a child through an interface, with the given options.
     * @param <T> the interface type
     * @param api an interface that the child implements
     * @param id the child ID
     * @param options the timeout, idempotency key and exception handling of the calls
     * @return the proxy
     * @throws IllegalArgumentException if {@code api} is not an interface, or has no
     * method that a child can serve
     * @see #client(Class, String)
     */
    <T> T client(Class<T> api, String id, CallOptions options);

    /**
     * Create a proxy that calls an entity. The first call activates the entity on one
     * member, with the state that it last had. The proxy behaves like a
     * {@linkplain #client(Class, String) client}, except that it throws the exceptions in
     * a method's {@code throws} clause as their own type.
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
     * Delete the state, alarm and idempotency keys of an entity, in order with its calls.
     * A later call finds a new entity. The deletion succeeds even if the entity does not
     * exist or cannot be activated. Its pending and failed messages to itself are deleted
     * too. The deletion waits for the caller's due messages, and fails if one remains
     * after the timeout. The caller is the current child, servlet request or thread. All
     * other messages remain, and activate the entity again. To remove them as well, use
     * {@link #erase}. Like any call, the deletion first activates an inactive entity.
     * <p>
     * If an entity deletes itself in a call, message, alarm or listener, the future
     * completes at once. The deletion is then the last change that this work commits. In
     * any case, the future can complete before the entity's last callbacks have run.
     * <p>
     * In a writing Spring transaction, the deletion of another entity begins after the
     * commit, as a {@linkplain HubChildOperations#stopAll stop} does.
     * <p>
     * Under {@code divergence}, an entity that works without being called can run on both
     * sides of a network partition. If it has a state, a deletion on one side also ends
     * the instance on the other, at its next write to the database or at the merge. The
     * entity can still start again, without a state, in two cases: the other side has no
     * copy of the state, or the entity is durable and moves before it has noticed the
     * deletion. Use a quorum strategy if that matters.
     * <p>
     * While the cluster changes from {@code consistent-hashing} to another distribution
     * strategy, an activation in flight can also start a deleted entity again without a
     * state. Repeat the deletion after the change.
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
     * Erase what the hub stores about some entities or about a group of messages. For an
     * entity, that is its state, alarm, last error and idempotency keys, the messages to
     * and from it in every status, and the pauses that it has set. For a group, it is the
     * messages and pauses. The states of other children are not searched.
     * <p>
     * In a writing Spring transaction, the erasure begins after the commit, as a
     * {@linkplain HubChildOperations#stopAll stop} does.
     * <p>
     * An erasure of entities first waits until their due messages have reached the
     * receivers that stay. A worker (a member that can run children) then erases in
     * batches, until it finds nothing more. Running work of a selected entity is
     * interrupted if it does not end within about a minute. If another child is executing
     * a selected message, the erasure cancels it and waits for it. No other selected
     * message begins. A later call or message creates a new entity, so stop all traffic
     * first, except for reads.
     * <p>
     * A pending message from a sender that stays is given up, and its
     * {@link HubMessage#onFailure onFailure} message is sent. With a database, an erasure
     * of entities ends with a search after the commit timeout, which is 13 seconds by
     * default.
     * <p>
     * An erasure keeps trying while a member or the database does not respond, work does
     * not end, or new traffic keeps arriving. It is not atomic. Repeat it if it fails, or
     * if this member or that worker crashes or is evicted, because delivery of the
     * remaining messages resumes within about ten seconds. See {@link ErasureSelector}
     * for further rules.
     * @param selector what to erase
     * @return a future that completes when nothing selected remains. It fails if the
     * store does not support the selector, if a due message to a receiver that stays
     * cannot be delivered, if the hub stops, if a missing member could still store
     * selected data, or after at least two minutes without progress.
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
     * Watch the progress that the work of a child {@linkplain ChildWork#publishProgress
     * publishes}, on whichever member it runs. The child need not exist yet. It is not
     * called, so its method security does not apply.
     * <p>
     * The listener first receives the latest value of each running work, or an empty
     * optional if no member reports any within a second. It then receives later values,
     * including those of later work. A slow listener skips values, and may skip short
     * work entirely, but always receives the end of work that it has seen running. Work
     * that publishes nothing, or that ended before the watch began, is not reported.
     * <p>
     * This method waits for up to a second until all members know of the watch. On one of
     * Reactor's non-blocking threads it returns at once, so the watch can miss short work
     * that another member starts at that moment.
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
     * is committed with that call. Elsewhere it joins the current Spring transaction, or
     * is committed at once if there is none. A rollback sends nothing.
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
     * message, and optionally interrupt its method if that is running. The method can
     * also {@linkplain ChildWork#isCanceled() check for the cancellation} without an
     * interrupt.
     * <p>
     * The interrupt follows the commit of the cancellation. Like that of a timeout, it
     * never disturbs the method's commit, and a method that returns nevertheless takes
     * effect. The request is stored with the cancellation, so it survives a crash of this
     * member.
     * <p>
     * The hub interrupts the method once. If the method outlasts the interrupt, as in
     * {@code join()}, and then begins SQL, the hub withdraws the interrupt so that the
     * method can store its result. It interrupts again after
     * {@code processhub.calls.blocked-after} (10 s), or after the timeout if that is
     * shorter.
     * <p>
     * To interrupt a message that you replace, cancel it first. An operator passes
     * {@code interrupt=true} to {@code discard-message} or {@code discard-messages}, or
     * chooses the interrupt when discarding a running message in the dashboard.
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
     * Pause some messages until they are {@linkplain #resumeMessages resumed}. The pause
     * takes effect on all members within one second plus the database's response time.
     * Running messages complete, including one that is waiting for its database
     * connection. Sending still succeeds, and calls and alarms continue. A paused message
     * also holds back its sender's later messages to the same receiver.
     * {@link #messagePauses()} shows who has set each pause.
     * <p>
     * The pause is stored at once, outside the current transaction, and replaces the
     * application's earlier pause with an equal selector, but not an operator's. This
     * method blocks.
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
