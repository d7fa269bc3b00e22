package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * One execution of a child's call, message, alarm, listener, scheduled method or
 * {@code run} method. Instances are thread-safe, so the method can pass its instance to
 * callbacks on other threads.
 *
 * @see ChildContext#currentWork()
 */
public interface ChildWork {

    /**
     * Publish the progress of this work to its
     * {@linkplain HubCallOperations#watchProgress(String, Class, StateWatch.Listener)
     * watchers}, replacing the previous value. The value is not stored, and is not part
     * of a transaction. This method never waits for a watcher, and does nothing once the
     * work has ended.
     * <p>
     * Values are transferred as JSON. Immutable ones (strings, numbers, time values,
     * enums, and records of these) are serialized only when a watcher needs them. Any
     * other value is copied at once, so the caller may modify it afterward. A value that
     * cannot be serialized, or exceeds {@code processhub.max-message-size}, causes a
     * warning and does not fail the work.
     * <p>
     * Work that keeps publishing is not reported as blocked, unless it outlasts its
     * {@code timeout}. While its lease has expired, a member holds back its progress. If
     * it is evicted, that work is {@code LOST} and publishes nothing more.
     * <p>
     * The dashboard shows the progress on the page of a child or entity, and hides or
     * masks it like a state. In a test, {@code ChildTestKit.progress} returns all
     * published values except {@code null}.
     * @param value the whole progress, such as a percentage or the text so far, or
     * {@code null} to clear the previous value
     */
    void publishProgress(@Nullable Object value);

    /**
     * Return whether this work executes a message that has since been canceled, replaced,
     * discarded or erased. The result changes shortly after that has committed on any
     * member. This method only reads a field, so it can be called often.
     * <p>
     * A method that returns still commits its changes. One that throws an exception is
     * neither retried nor compensated, and the exception is not logged. If it throws
     * after a transaction of its own has committed, a part of its work remains, so the
     * message becomes a dead letter unless it was discarded or erased. In each case, the
     * hub publishes a {@link MessageIncidentEvent} of the kind {@code CANCELED}.
     * @return whether the message has been withdrawn; {@code false} for any other work
     * @see HubCallOperations#cancelMessage(Class, String, String, boolean)
     */
    boolean isCanceled();

}
