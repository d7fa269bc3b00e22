package io.processhub.internal.storage.store;

import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

/**
 * A message as it is stored. Times are in milliseconds since 1970.
 *
 * @param slot identifies the row: the ID, or a hash of the receiver and the name, which
 * has a suffix in the {@link #runningCopy() running copy}
 * @param sender the sending child, or a unique text for a caller outside a child; the
 * messages of one sender keep their order
 * @param compensation the {@link Invocation} to send if this message fails, as JSON
 * @param context the entries that are propagated from the sender, and the hub's own
 * entries such as the group and the priority, as JSON
 * @param dueAt when the message is due, or 0 if it has no delay, so that its order
 * depends on no clock
 * @param attempts the number of failed attempts
 * @param lane the lane of a pending message
 * @param retryAt the time of the next attempt as it was read, or 0 if none was set
 * @param note the hub's own account of the last attempt, which only lists read
 */
public record StoredMessage(String slot, String id, String sender, Invocation call, @Nullable String compensation,
        String context, long sentAt, long dueAt, Status status, int attempts, @Nullable String error, Lane lane,
        long retryAt, @Nullable String note) {

    /** The suffix of a running copy's slot. */
    public static final String RUNNING = "+run";

    /** Begins the name of a sender that is not a child. */
    public static final String CALLER_PREFIX = "@caller/";

    /** The length of such a name, without the suffix for a group. */
    public static final int CALLER_LENGTH = 78;

    /** Create a message that has no lane yet. */
    public StoredMessage(String slot, String id, String sender, Invocation call, @Nullable String compensation,
            String context, long sentAt, long dueAt, Status status, int attempts, @Nullable String error) {
        this(slot, id, sender, call, compensation, context, sentAt, dueAt, status, attempts, error, Lane.NONE, 0, null);
    }

    /** A method of a child, and its arguments as a JSON array. */
    public record Invocation(String receiver, String method, String args) {
    }

    /** Whether a message is still to be delivered. */
    public enum Status {

        PENDING,

        /** A dead letter that awaits an operator. */
        DEAD,

        /**
         * A dead letter whose compensation has been sent, so that it must not be retried.
         */
        COMPENSATED

    }

    public ChildKey receiver() {
        return ChildKey.of(this.call.receiver());
    }

    /** Return the children and senders whose erasure includes a part of this message. */
    public Stream<String> parties() {
        return Stream
            .of(this.sender, this.call.receiver(), StoredOrigin.in(this.context), receiverOf(this.compensation))
            .flatMap(Stream::ofNullable);
    }

    public static @Nullable String receiverOf(@Nullable String compensation) {
        return (compensation != null && ValueJson.PLAIN.read(compensation, Invocation.class) instanceof Invocation call)
                ? call.receiver() : null;
    }

    /** Return since when the message could have been delivered. */
    public long readyAt() {
        return Math.max(this.dueAt, this.sentAt);
    }

    public boolean isNamed() {
        return !this.slot.equals(this.id);
    }

    /** Return whether a sender could overwrite or delete this row during an attempt. */
    public boolean needsRunningCopy() {
        return isNamed() && !isRunningCopy();
    }

    public boolean isRunningCopy() {
        return this.slot.endsWith(RUNNING);
    }

    /**
     * Return the row that an attempt consumes. For a named message, it is in a slot to
     * which no sender writes.
     */
    public StoredMessage runningCopy() {
        return !needsRunningCopy() ? this
                : new StoredMessage(this.slot + RUNNING, this.id, this.sender, this.call, this.compensation,
                        this.context, this.sentAt, this.dueAt, this.status, this.attempts, this.error, this.lane, 0,
                        null);
    }

    public StoredMessage in(Lane assigned) {
        return new StoredMessage(this.slot, this.id, this.sender, this.call, this.compensation, this.context,
                this.sentAt, this.dueAt, this.status, this.attempts, this.error, assigned, this.retryAt, this.note);
    }

    public StoredMessage from(String other) {
        return new StoredMessage(this.slot, this.id, other, this.call, this.compensation, this.context, this.sentAt,
                this.dueAt, this.status, this.attempts, this.error, this.lane, this.retryAt, this.note);
    }

    public StoredMessage withoutCompensation() {
        return new StoredMessage(this.slot, this.id, this.sender, this.call, null, this.context, this.sentAt,
                this.dueAt, this.status, this.attempts, this.error, this.lane, this.retryAt, this.note);
    }

    public StoredMessage withNote(@Nullable String text) {
        return new StoredMessage(this.slot, this.id, this.sender, this.call, this.compensation, this.context,
                this.sentAt, this.dueAt, this.status, this.attempts, this.error, this.lane, this.retryAt, text);
    }

    /** Return the slot to which this message was sent. */
    public String originalSlot() {
        return isRunningCopy() ? this.slot.substring(0, this.slot.length() - RUNNING.length()) : this.slot;
    }

    public int size() {
        return 256 + this.call.args().length() + this.context.length()
                + ((this.compensation != null) ? this.compensation.length() : 0);
    }

    /**
     * Return this message with another status. It gives up its name, so that no later
     * message replaces it.
     */
    public StoredMessage as(Status next, int failures, @Nullable String cause) {
        return new StoredMessage(this.id, this.id, this.sender, this.call, this.compensation, this.context, this.sentAt,
                this.dueAt, next, failures, cause);
    }

}
