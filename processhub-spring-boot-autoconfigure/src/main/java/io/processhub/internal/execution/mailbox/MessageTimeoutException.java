package io.processhub.internal.execution.mailbox;

import java.time.Duration;

/** Replaces what a message's method has thrown after its timeout had interrupted it. */
final class MessageTimeoutException extends RuntimeException {

    MessageTimeoutException(Duration timeout, Throwable thrown) {
        super("The message was interrupted after its timeout of " + timeout.toMillis()
                + " ms (processhub.messages.receivers.<name>.timeout)", thrown, false, false);
    }

}
