package io.processhub.internal.actuate;

import io.processhub.internal.store.MessageStore;

/**
 * The messages of the whole hub that await delivery or an operator.
 *
 * @param oldestSeconds how long the oldest due message has waited
 * @param late whether that is long enough to need attention
 */
public record MessageBacklog(int due, long oldestSeconds, boolean late, int dead) {

    private static final long LATE_SECONDS = 60;

    public static MessageBacklog of(MessageStore.Backlog backlog) {
        long age = backlog.age().toSeconds();
        return new MessageBacklog(backlog.due(), age, age > LATE_SECONDS, backlog.dead());
    }

}
