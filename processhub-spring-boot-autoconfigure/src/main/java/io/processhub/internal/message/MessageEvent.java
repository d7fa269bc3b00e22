package io.processhub.internal.message;

/** What can happen to a message. */
public enum MessageEvent {

    DELIVERED, RETRIED, DEAD, COMPENSATED, POSTPONED

}
