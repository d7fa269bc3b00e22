package io.processhub.internal.storage.store;

import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * Stores the pauses of one hub's messages. Methods block, and are called concurrently.
 */
public interface PauseStore {

    /**
     * Add and remove pauses in one transaction.
     * @param group the {@linkplain Lane#groupKey(String) hash} of their group
     * @param postponed the message that causes the change, if any
     * @return {@code false} if nothing has changed, because that message has been removed
     */
    boolean change(String group, List<Row> added, List<String> removedIds, @Nullable StoredMessage postponed);

    /** Return the pauses that end after a time. */
    List<Row> list(long now);

    /**
     * Return the pauses of one group that end after a time, without reading any others.
     * @param knownIds finds those that an earlier version has stored without their group
     */
    List<Row> find(String group, List<String> knownIds, long now);

    /** Return a value that changes whenever the result of {@link #list} does. */
    String fingerprint(long now);

    /**
     * A pause as it is stored. Times are in milliseconds since 1970.
     *
     * @param json describes the messages and who has paused them
     * @param until {@link Long#MAX_VALUE} if the pause has no end
     */
    record Row(String id, String json, long since, long until) {
    }

}
