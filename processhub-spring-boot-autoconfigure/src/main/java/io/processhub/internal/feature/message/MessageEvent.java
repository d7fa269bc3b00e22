package io.processhub.internal.feature.message;

/** What can happen to a message. */
public enum MessageEvent {

    DELIVERED, RETRIED, DEAD, COMPENSATED, POSTPONED

}
