package io.processhub.internal.feature.message.limit;

import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.MessageStore;

/** What a dispatcher reads about the stored messages. */
public interface Lanes {

    MessageStore store();

    /** Return the application's time in milliseconds. */
    long now();

    /** Return the type of a receiver, or an empty text if it is unknown. */
    String typeOf(ChildKey receiver);

    /**
     * Return which flows under a limit are paused now. The result takes no lock.
     * @param recent whether to read the pauses again if the last read has expired
     */
    Predicate<Flow> paused(String limit, boolean recent);

}
