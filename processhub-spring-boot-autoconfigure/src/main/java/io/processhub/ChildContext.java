package io.processhub;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

import io.processhub.internal.CurrentChild;
import org.jspecify.annotations.Nullable;

/**
 * Gives an incarnation of a child access to its ID, arguments and status. An incarnation
 * is one run of a child on one member. The context may be used from any thread.
 * <p>
 * The context is passed to {@link ChildProcess#run}, and can also be a constructor
 * parameter. During construction, only {@link #key()}, {@link #args()} and
 * {@link #metadata()} are available. The exact rules are in
 * {@code docs/reference/children.md}.
 *
 * @param <A> the type of the child's arguments
 */
public interface ChildContext<A extends @Nullable Object> {

    /**
     * Return the child whose code the current thread runs.
     * @return the context, or empty on a thread that the hub has not started
     */
    static Optional<ChildContext<?>> current() {
        return Optional.ofNullable(CurrentChild.get());
    }

    /** Return the ID of this child. */
    ChildKey key();

    /**
     * Return the ID by which callers address this entity. Unlike {@link #key()}, it does
     * not include the entity type.
     * @throws IllegalStateException if this child is not an entity
     */
    default String entityId() {
        String[] parts = key().value().split("/", 3);
        if (parts.length < 3 || !parts[0].equals("@entity")) {
            throw new IllegalStateException("Child '" + key() + "' is not an entity");
        }
        return parts[2];
    }

    /** Return the child's arguments, or {@code null} if it takes none. */
    A args();

    /** Return the metadata that the spec had when this incarnation started. */
    Map<String, String> metadata();

    /**
     * Return the fencing token of this incarnation. Every later claim for the child has a
     * greater epoch, so a store that rejects smaller epochs is safe from a replaced
     * incarnation. A promotion increases the epoch, so read it after {@link #role()}.
     */
    long epoch();

    /** Return the number of starts on this member under the same epoch, from 1. */
    int incarnation();

    /**
     * Return the role of this replica. A standby can be promoted while it runs, but an
     * active replica keeps its role until it has ended.
     */
    Role role();

    /**
     * Wait until this replica has the active role.
     * @throws InterruptedException if the child has to stop
     */
    default void awaitActiveRole() throws InterruptedException {
        while (role() != Role.ACTIVE) {
            sleep(Duration.ofMillis(100));
        }
    }

    /**
     * Return a proxy of this child, to give to a client library as its listener.
     * <pre class="code">
     * try (var connection = client.connect(child.self(Listener.class))) {
     *     child.awaitStop();
     * }
     * </pre>
     * <p>
     * Each callback runs as a call does. The client's thread waits for its commit, unless
     * the method returns a {@code CompletionStage}. A callback that throws fails this
     * instance. A call or callback must not wait for the client's thread. See
     * {@code docs/reference/callbacks.md}.
     * @param listener an interface that the child implements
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
     * Report that this child has done useful work, or has found its upstream healthy.
     * This method does not block.
     * @see HubProcess#heartbeatTimeout()
     */
    default void heartbeat() {
    }

    /** Return the member on which this incarnation runs. */
    MemberId member();

    /**
     * Return whether this child may continue working. Becomes {@code false} when a stop
     * is requested, the child loses its claim, or the member's lease expires. Check it
     * before every action that must not happen twice.
     * <p>
     * A standby also receives {@code true}, so it must first call
     * {@link #awaitActiveRole()}.
     */
    boolean isActive();

    /**
     * Save a checkpoint, which the next incarnation receives through
     * {@link Handover#importState}. The state is serialized immediately and stored
     * asynchronously, so a crash can lose the latest checkpoints. In a writing Spring
     * transaction, it is saved after the commit.
     * @throws ChildStateException if the child does not implement {@link Handover}, or if
     * the state cannot be serialized or exceeds {@code processhub.max-state-size}
     */
    void checkpoint(Object state);

    /**
     * Save the state so that it survives a crash. On the thread of a call, this method
     * returns at once, and the reply waits until the write is confirmed. On any other
     * thread, this method waits.
     * @throws ChildStateException for the same reasons as {@link #checkpoint}, if the
     * child is not the only active replica, if a Spring transaction is open, or if this
     * method waits and the write is not confirmed
     */
    void save(Object state);

    /**
     * {@linkplain #save Save} the state and wait for the confirmation, even within a
     * call. Use it before an external action that must not precede the write.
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
     * Return the time of the alarm, if one is set. It remains set while
     * {@link AlarmListener#onAlarm()} runs.
     */
    default Optional<Instant> alarm() {
        return Optional.empty();
    }

    /** Return the message that the current thread is executing, if any. */
    default Optional<ReceivedMessage> message() {
        return Optional.empty();
    }

    /**
     * Return the work that the hub has invoked on the current thread. The result may be
     * passed to other threads.
     * @throws IllegalStateException on any other thread, or in a lifecycle callback
     */
    ChildWork currentWork();

    /**
     * Begin a section of work that a move waits for. A stop, a pause and the loss of the
     * lease do not wait, so keep checking {@link #isActive()}. <pre class="code">
     * try (var section = child.deferMove()) {
     *     uploadNextFile();
     * }
     * </pre>
     * @return the section, which ends when it is closed
     * @throws InterruptedException if the child has to stop
     * @see MigrationStrategy#maxDeferTime()
     */
    default AutoCloseable deferMove() throws InterruptedException {
        return () -> {
        };
    }

    /**
     * Sleep for the given duration, or until the child has to stop.
     * @throws InterruptedException if the child has to stop; let it propagate, or return
     * from {@link ChildProcess#run run}
     */
    void sleep(Duration duration) throws InterruptedException;

}
