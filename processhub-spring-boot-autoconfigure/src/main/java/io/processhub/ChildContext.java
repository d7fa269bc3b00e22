package io.processhub;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.processhub.internal.CurrentChild;
import org.jspecify.annotations.Nullable;

/**
 * Gives an incarnation of a child access to its ID, arguments and status, and lets it
 * save checkpoints. An incarnation is one run of a child on one member. The context may
 * be used from any thread.
 * <p>
 * The context is passed to {@link ChildProcess#run}, and can also be a parameter of the
 * child's constructor or bean method. During construction, only {@link #key()},
 * {@link #args()} and {@link #metadata()} are available.
 *
 * @param <A> the type of the child's arguments
 */
public interface ChildContext<A extends @Nullable Object> {

    /**
     * Return the child whose code the current thread runs. The hub sets it before any
     * advice runs, and puts the child's ID into the MDC as {@code processhub.child}.
     * @return the context, or an empty optional on a thread that the hub has not started
     */
    static Optional<ChildContext<?>> current() {
        return Optional.ofNullable(CurrentChild.get());
    }

    /**
     * Return the ID of this child.
     * @return the child ID
     */
    ChildKey key();

    /**
     * Return the ID by which callers address this entity. Unlike {@link #key()}, it does
     * not include the entity type.
     * @return the entity ID
     * @throws IllegalStateException if this child is not an entity
     */
    default String entityId() {
        String[] parts = key().value().split("/", 3);
        if (parts.length < 3 || !parts[0].equals("@entity")) {
            throw new IllegalStateException("Child '" + key() + "' is not an entity");
        }
        return parts[2];
    }

    /**
     * Return the arguments from the child's spec.
     * @return the arguments, or {@code null} if the child takes none
     */
    A args();

    /**
     * Return the metadata that the child's spec had when this incarnation started.
     * @return the metadata
     */
    Map<String, String> metadata();

    /**
     * Return the epoch of the claim under which this incarnation runs, for use as a
     * fencing token. Every later claim for the same child has a greater epoch, so a store
     * that rejects smaller epochs is safe from an incarnation that has been replaced.
     * <p>
     * The epoch increases when a standby is promoted. With replicas, therefore read it
     * after {@link #role()}.
     * @return the current epoch
     */
    long epoch();

    /**
     * Return the number of this incarnation, which counts the starts on this member under
     * the same epoch.
     * @return the incarnation number, starting at 1
     */
    int incarnation();

    /**
     * Return the role of this replica. Only an active replica should do the work. A
     * standby can be promoted while it runs, but an active replica keeps its role until
     * it has ended.
     * @return the current role
     */
    Role role();

    /**
     * Wait until this replica has the active role, or return at once if it has.
     * @throws InterruptedException if the child has to stop; let it propagate, or return
     * from {@link ChildProcess#run run}
     */
    default void awaitActiveRole() throws InterruptedException {
        while (role() != Role.ACTIVE) {
            sleep(Duration.ofMillis(100));
        }
    }

    /**
     * Return a proxy of this child, to give to a client as its listener. Each callback
     * runs as a call does, but its arguments are not copied.
     * <ul>
     * <li>The client's thread waits until the callback has committed. A method that
     * returns a {@code CompletionStage} waits only while 16 callbacks are queued, and its
     * stage completes after the commit. It never waits within a call or a transaction of
     * this child.</li>
     * <li>A callback that throws or is rejected fails this instance, and no later one
     * runs. A standby rejects callbacks. As after a call, the next one may begin while a
     * stage that the method has returned is incomplete.</li>
     * <li>In a planned stop, callbacks are accepted until {@code run} or
     * {@link ChildLifecycle#onDeactivate()} has returned, and run before the instance
     * ends. One that throws then ends the callbacks, but is no failure. After two thirds
     * of the grace period, a failure or a lost lease, callbacks that have not begun fail
     * with a {@link ChildCallException}. None reaches another instance.</li>
     * <li>If a callback waits for a minute in which none begins, this instance fails. The
     * limit is at least twice {@code processhub.calls.blocked-after}, and waits for the
     * hub's database do not count.</li>
     * <li>A waiting callback from within a call or a transaction of this child runs at
     * once, and commits or fails with it. If it changes the {@link State}, that code must
     * read it again before it sets it. Callbacks can overlap {@code run} and the methods
     * of {@link ChildLifecycle}.</li>
     * <li>A default method that the child does not override runs in the client.</li>
     * </ul>
     * A call or callback must not wait for the client's thread, which may be waiting for
     * its own turn.
     * @param <T> the listener's type
     * @param listener an interface that the child implements
     * @return the proxy
     * @throws IllegalArgumentException if the child does not implement the interface, or
     * one of its methods suspends or returns another asynchronous type
     */
    <T> T self(Class<T> listener);

    /**
     * Block until this child has to end. The interrupt that announces the end is cleared,
     * so that it does not disturb the closing of a client.
     * @throws InterruptedException if the thread is interrupted while the child is active
     */
    default void awaitStop() throws InterruptedException {
        try {
            while (isActive()) {
                sleep(Duration.ofSeconds(1));
            }
            sleep(Duration.ZERO);
        }
        catch (InterruptedException ex) {
            if (isActive()) {
                throw ex;
            }
        }
    }

    /**
     * Report that this child has done useful work, or has found its upstream healthy. The
     * call does not block. It has no effect in a standby, or if the child's type has no
     * {@link HubProcess#heartbeatTimeout()}.
     */
    default void heartbeat() {
    }

    /**
     * Return the member on which this incarnation runs.
     * @return the ID of the local member
     */
    MemberId member();

    /**
     * Return whether this child may continue working. Becomes {@code false} when a stop
     * is requested, the child loses its claim, or the member's lease expires. Check it
     * before every action that must not happen twice.
     * <p>
     * This method also returns {@code true} for a standby, so a child with standby
     * replicas must first {@linkplain #awaitActiveRole() wait for the active role}.
     * @return {@code true} if the child may continue, {@code false} if it must stop
     */
    boolean isActive();

    /**
     * Save a checkpoint from which the next incarnation resumes after a crash, restart or
     * takeover. That incarnation receives it through {@link Handover#importState}.
     * <p>
     * The state is serialized immediately, so the caller may modify it afterwards. It is
     * then stored and backed up in the cluster asynchronously. If several checkpoints are
     * saved in quick succession, only the latest is sent. When this incarnation ends, the
     * hub waits up to {@code processhub.migration.hot-swap.handover-data-wait} for the
     * last checkpoint to be stored, and logs a warning if it has not been stored by then.
     * <p>
     * In a writing Spring transaction, the checkpoint is saved after the commit, and a
     * rollback discards it.
     * <p>
     * A checkpoint that is saved after the child has become inactive takes effect only if
     * the child resumes on this member. It never overwrites the state of a later claim.
     * <p>
     * After a takeover, the hub rejects the old incarnation's checkpoints, and the first
     * rejection makes it inactive. A restart after a loss of quorum loses no checkpoint.
     * <p>
     * With a {@code checkpoint-delay} of zero, each checkpoint of a durable child is
     * written to the database at once, but this method still does not block. A graceful
     * shutdown writes all pending checkpoints before any {@code DataSource} bean is
     * closed. If the database accepts no write for 10 seconds, the member gives up and
     * logs how many children are affected.
     * @param state the state to save
     * @throws ChildStateException if the child does not implement {@link Handover}, or if
     * the state cannot be serialized or exceeds {@code processhub.max-state-size}; the
     * last valid checkpoint is retained
     */
    void checkpoint(Object state);

    /**
     * Save the state so that it survives a crash. Unlike a {@linkplain #checkpoint
     * checkpoint}, the write is confirmed: a durable child's state is committed to the
     * database, and any other state is held by a backup member. In a cluster of one
     * member, a state that is not durable exists only in that member's memory.
     * <p>
     * On the thread of a call, this method returns at once. When the called method
     * returns or throws, the hub writes its last saved state and its alarm atomically,
     * and only then replies and starts the next call. On any other thread, this method
     * waits as {@link #saveAndWait} does.
     * <p>
     * If the called method throws, its changes after its last save are undone.
     * <p>
     * If the write is not confirmed within {@code processhub.save-timeout}, the caller
     * receives a {@link ChildCallException} with the reason {@code CHILD_STOPPED}, and
     * the child restarts from the stored state, which may or may not include the write.
     * <p>
     * That restart increases the epoch. During a network partition, the confirmed writes
     * of durable entities, and of a {@link State} in the {@code jdbc} store, are safe
     * under any strategy. Other writes are safe only under a quorum strategy.
     * @param state the state to save; it is serialized immediately
     * @throws ChildStateException if the child does not implement {@link Handover} or is
     * not the only active replica, if a Spring transaction is open, if the state cannot
     * be serialized or exceeds {@code processhub.max-state-size}, or if this method waits
     * and the write is not confirmed. An active child then restarts from the stored
     * state.
     */
    void save(Object state);

    /**
     * {@linkplain #save Save} the state and wait for the confirmation, even within a
     * call. Use it before an external action that must not precede the write.
     * @param state the state to save
     * @throws ChildStateException for the same reasons as {@link #save}
     */
    void saveAndWait(Object state);

    /**
     * Set the child's only alarm, replacing any earlier one. The hub invokes
     * {@link AlarmListener#onAlarm()} at least once, at or after this time, and activates
     * a passivated entity to do so. The alarm is stored with the state and confirmed like
     * a {@linkplain #save save}.
     * @param time the time of the alarm; a time in the past is due at once
     * @throws ChildStateException if the child does not implement {@link AlarmListener}
     * or is not the only active replica, or if this method waits and the write is not
     * confirmed
     */
    void setAlarm(Instant time);

    /**
     * Cancel the alarm, if one is set. The change is confirmed like a {@linkplain #save
     * save}.
     * @throws ChildStateException for the same reasons as {@link #setAlarm}
     */
    void cancelAlarm();

    /**
     * Return the time of the alarm. It remains set while {@link AlarmListener#onAlarm()}
     * runs.
     * @return the time, or an empty optional if no alarm is set
     */
    default Optional<Instant> alarm() {
        return Optional.empty();
    }

    /**
     * Return the message that the current thread is executing.
     * @return the message, or an empty optional in any other call
     */
    default Optional<ReceivedMessage> message() {
        return Optional.empty();
    }

    /**
     * Return the work that the current thread is executing for this child. Call this
     * method on the thread on which the hub has invoked the child, and pass the result to
     * any other threads. The work of a method that returns a future lasts until that
     * future completes.
     * @return the current work
     * @throws IllegalStateException on any other thread, or in a lifecycle callback
     */
    ChildWork currentWork();

    /**
     * Begin a section of work that a move should not interrupt. The child keeps running
     * and serving calls on this member until the section is closed, and then moves at
     * once. Calls, messages, alarms and scheduled methods need no section.
     * <pre class="code">
     * while (child.isActive()) {
     *     try (var section = child.deferMove()) {
     *         uploadNextFile();
     *     }
     * }
     * </pre>
     * <p>
     * A rebalance or drain waits for up to {@link MigrationStrategy#maxDeferTime()}, and
     * a shutdown for up to {@code processhub.shutdown-timeout}. A stop, a pause and the
     * loss of the lease do not wait, so keep checking {@link #isActive()}.
     * <p>
     * Sections may be nested, and may be closed on another thread. An open section also
     * keeps an entity from being passivated. This method blocks while a move is imminent,
     * unless it is called within a call or another section.
     * @return ends the section when it is closed
     * @throws InterruptedException if the child has to stop; let it propagate, or return
     * from {@link ChildProcess#run run}
     */
    default AutoCloseable deferMove() throws InterruptedException {
        return () -> {
        };
    }

    /**
     * Sleep for the given duration, or until the child has to stop.
     * @param duration the time to sleep
     * @throws InterruptedException if the child has to stop; let it propagate, or return
     * from {@link ChildProcess#run run}
     */
    void sleep(Duration duration) throws InterruptedException;

}
