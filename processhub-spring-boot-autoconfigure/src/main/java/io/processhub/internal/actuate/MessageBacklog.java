package io.processhub.internal.actuate;

import io.processhub.internal.store.MessageStore;

/**
 * The messages of the whole hub that await delivery or an operator.
 *
 * @param oldestSeconds how long the oldest due message has waited
 * @param late whether a message has been overdue for long enough to need attention
 * @param overdueSeconds how long a message could have started and has not
 */
public record MessageBacklog(int due, long oldestSeconds, boolean late, int dead, long overdueSeconds) {

    private static final long LATE_SECONDS = 60;

    public static MessageBacklog of(MessageStore.Backlog backlog) {
        long overdue = backlog.overdue().toSeconds();
        return new MessageBacklog(backlog.due(), backlog.age().toSeconds(), overdue > LATE_SECONDS, backlog.dead(),
                overdue);
    }

}
