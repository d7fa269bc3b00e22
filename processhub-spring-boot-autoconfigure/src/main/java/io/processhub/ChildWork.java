package io.processhub;

import org.jspecify.annotations.Nullable;

/**
 * One execution of a child's call, message, alarm, listener, scheduled method or {@code
 * run} method. Instances are thread-safe, so the method can pass its instance to other
 * threads. See {@code docs/reference/child-work.md} for the exact rules.
 *
 * @see ChildContext#currentWork()
 */
public interface ChildWork {

    /**
     * Publish the progress of this work to its watchers, replacing the previous value.
     * The value is not stored, and is not part of a transaction. This method never waits
     * for a watcher, and does nothing once the work has ended.
     * @param value the whole progress, such as a percentage or the text so far, or {@code
     * null} to clear the previous value
     * @see HubCallOperations#watchProgress(String, Class, StateWatch.Listener)
     */
    void publishProgress(@Nullable Object value);

    /**
     * Return whether this work executes a message that has since been canceled, replaced,
     * discarded or erased. A canceled method that returns still commits its changes. This
     * method only reads a field, so it can be called often.
     * @return whether the message has been withdrawn; {@code false} for any other work
     * @see HubCallOperations#cancelMessage(Class, String, String, boolean)
     */
    boolean isCanceled();

}
