package io.processhub.internal.core.protocol;

/**
 * A hint that a commit may have canceled, replaced or discarded a running message. Only
 * the database shows whether it has.
 *
 * @param slot the slot to which the message was sent
 * @param replacement the ID of the slot's new message, or an empty text
 */
public record Withdrawal(String slot, String replacement) {

    /** Stands for any number of messages. */
    public static final Withdrawal ANY = new Withdrawal("", "");

}
