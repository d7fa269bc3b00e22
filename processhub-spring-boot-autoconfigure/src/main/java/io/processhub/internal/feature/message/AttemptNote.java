package io.processhub.internal.feature.message;

import io.processhub.internal.execution.mailbox.FailureSummary;
import io.processhub.internal.execution.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.feature.message.MessageWait.Cause;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * What the hub itself knows about a message's last attempt. The error text cannot show
 * that, because the application writes a part of it.
 * <p>
 * The stored note begins with the number of attempts and the time of the next one,
 * because a stored row may have recorded another attempt without replacing its note.
 *
 * @param cause what the message waits for until its next attempt
 * @param text contains none of the application's values
 */
public record AttemptNote(Cause cause, String text) {

    static AttemptNote of(Outcome outcome) {
        AttemptNote general = switch (outcome.verdict()) {
            case POSTPONED -> new AttemptNote(Cause.POSTPONEMENT, "The receiver has postponed the message");
            case UNSUPPORTED ->
                new AttemptNote(Cause.RELEASE, "This version of the receiver cannot execute the message");
            case NO_RECEIVER -> new AttemptNote(Cause.RECEIVER, "The receiver does not exist or cannot be activated");
            case ABANDONED -> new AttemptNote(Cause.ENDED, "The method has committed a part of its work");
            case DONE, INTERRUPTED, DISK_FULL, FAILED, REFUSED -> new AttemptNote(Cause.RETRY, "The attempt failed");
        };
        FailureSummary summary = outcome.summary();
        return (summary == null) ? general : new AttemptNote(general.cause(),
                (general.cause() == Cause.RETRY) ? summary.text() : general.text() + ": " + summary.text());
    }

    /** Return the note about a message's current error, if it has one. */
    public static @Nullable AttemptNote find(StoredMessage message) {
        String entry = message.note();
        if (entry == null) {
            return null;
        }
        for (Cause cause : Cause.values()) {
            String prefix = prefixOf(cause, message.attempts(), message.retryAt());
            if (entry.startsWith(prefix)) {
                return new AttemptNote(cause, entry.substring(prefix.length()));
            }
        }
        return null;
    }

    /** Return the text to store in a row that has the given values. */
    String encode(int attempts, long retryAt) {
        return prefixOf(this.cause, attempts, retryAt) + this.text;
    }

    private static String prefixOf(Cause cause, int attempts, long retryAt) {
        return attempts + " " + retryAt + " " + cause + " ";
    }

}
