package io.processhub.internal.execution.mailbox;

import java.time.Duration;

import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/** Work that names a method and carries its arguments. */
public sealed interface Invocation extends MailboxWork permits IncomingCall, MessageAttempt {

    IncomingArguments args();

    /** Return what the hub has to do, or {@code null} if the work is for the child. */
    default @Nullable HubCommand command() {
        return null;
    }

    @Override
    default long size() {
        return args().size();
    }

    /** Return the time until the caller times out. */
    default Duration timeLeft() {
        return Duration.ofNanos(Math.max(1, deadline() - Time.nanos()));
    }

}
