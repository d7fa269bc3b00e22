package io.processhub.internal.simulation;

import java.time.Duration;

import io.processhub.internal.core.protocol.Message;

/** A rule that delays or drops simulated messages. */
@FunctionalInterface
interface DelayRule {

    /** Adds no delay. */
    DelayRule NONE = (from, to, message) -> Duration.ZERO;

    /** A delay longer than any scenario, which effectively drops the message. */
    Duration LOST = Duration.ofDays(1);

    /** Return the additional delay for a message. */
    Duration delay(SimNode from, String to, Message message);

}
