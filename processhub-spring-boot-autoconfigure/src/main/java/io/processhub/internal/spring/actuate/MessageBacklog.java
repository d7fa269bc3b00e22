package io.processhub.internal.spring.actuate;

import java.util.Map;

import io.processhub.internal.feature.message.MessageStalls;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.storage.store.MessageStore;

/**
 * The messages of the whole hub that await delivery or an operator.
 *
 * @param oldestSeconds how long the oldest due message has waited
 * @param late whether a message has been overdue for long enough to need attention
 * @param overdueSeconds how long a message could have started and has not
 * @param waiting the causes of the oldest due messages
 */
public record MessageBacklog(int due, long oldestSeconds, boolean late, int dead, long overdueSeconds,
        Map<MessageWait.Cause, MessageStalls.Waiting> waiting) {

    private static final long LATE_SECONDS = 60;

    public static MessageBacklog of(MessageStore.Backlog backlog, MessageStalls stalls) {
        long overdue = backlog.overdue().toSeconds();
        return new MessageBacklog(backlog.due(), backlog.age().toSeconds(), overdue > LATE_SECONDS, backlog.dead(),
                overdue, stalls.waiting());
    }

    /** Return whether there are dead letters, long waits, or waits for a release. */
    public boolean deservesMention() {
        return this.late || this.dead > 0 || this.oldestSeconds > LATE_SECONDS
                || this.waiting.containsKey(MessageWait.Cause.RELEASE);
    }

}
