package io.processhub.internal.storage.store;

/**
 * What a row of the message table is. Its {@code queue} column holds a hash of the hub
 * and the constant's name, so the names are part of the stored format.
 */
public enum RowKind {

    /** A message that awaits its delivery, or the running copy of a named message. */
    PENDING,

    /**
     * Holds the name of a running copy, and shows that no sender has replaced or canceled
     * the message.
     * <p>
     * While the receiver has committed only a part of its work, the running copy is also
     * such a row, without a sender. It retains the message's position, and keeps every
     * version from purging the name.
     */
    STARTED,

    /**
     * A discarded message, until it is purged. It keeps the status {@code PENDING}, so
     * that a running attempt can commit. A discarded provisional dead letter gets the
     * status {@code STARTED}, so that it is neither restored nor consumed again.
     * <p>
     * With the status {@code INTERRUPT}, the row requests the interrupt of a slot's
     * withdrawn messages that have a lower sequence number, or of the one message with an
     * ID. It has its own slot, so that neither a replacement nor a running attempt
     * touches it. It has this kind so that it is purged like a discarded message.
     */
    DISCARDED,

    /**
     * A dead letter. After a partial commit, it is <em>provisional</em> until its attempt
     * has failed or been lost. Meanwhile it has a {@code poll_queue} of its own, and is
     * read as a pending message.
     */
    DEAD,

    /** A dead letter whose compensation has been sent. */
    COMPENSATED,

    /** A pause of messages, which {@code args} describes. */
    PAUSE

}
