package io.processhub;

/**
 * A Spring application event that reports an unusual ending of a stored message, or of an
 * attempt to deliver it. It is published asynchronously on the member where that
 * happened, and a crash can lose it. Use {@link HubMessage#onFailure} for a reaction that
 * must take place. It is not a {@link ProcessHubEvent}, so hooks do not receive it.
 * <p>
 * In a test, {@code ClusterTestKit}'s members publish the same events, and
 * {@code ChildTestKit.messageIncidents()} returns them.
 *
 * @param kind what has happened
 * @param messageId the ID of the message
 * @param receiver the child or entity to which the message was sent
 * @param method the method that the message invokes, as the endpoint shows it
 * @param attempts the number of attempts, including the one that this event reports but
 * excluding postponed ones
 * @param cause a description, which may quote the application's exception messages
 */
public record MessageIncidentEvent(Kind kind, String messageId, ChildKey receiver, String method, int attempts,
        String cause) {

    /** What has happened to a message. */
    public enum Kind {

        /** The hub has given up, and keeps the message as a dead letter. */
        DEAD_LETTER,

        /** The hub has given up, and has sent the {@code onFailure} message. */
        COMPENSATED,

        /**
         * An attempt has failed after its timeout. If it was the last one, a second event
         * reports that the hub has given up.
         */
        TIMED_OUT,

        /**
         * An operator has discarded the message, or an erasure has removed it without
         * sending an {@code onFailure} message.
         */
        DISCARDED,

        /**
         * The message was canceled, replaced or discarded while its method was running.
         */
        CANCELED

    }

}
