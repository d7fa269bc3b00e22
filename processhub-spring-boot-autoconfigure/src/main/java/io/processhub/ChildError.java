package io.processhub;

import java.util.List;

/**
 * Describes why a start, stop or update failed for one child.
 *
 * @see StartResult#errors()
 * @see StopResult#errors()
 * @see UpdateResult#errors()
 */
public sealed interface ChildError {

    /**
     * Return the ID of the affected child.
     * @return the child ID
     */
    ChildKey key();

    /**
     * Return a human-readable message that names the child, the problem and, where
     * possible, a remedy.
     * @return the message
     */
    String message();

    /**
     * A child with this ID already exists.
     *
     * @param key the child ID
     * @param holders the claims of the existing child; empty if no member holds it
     */
    record AlreadyExists(ChildKey key, List<Claim> holders) implements ChildError {

        /** Create an error with an unmodifiable copy of the claims. */
        public AlreadyExists {
            holders = List.copyOf(holders);
        }

        @Override
        public String message() {
            return "child '" + this.key + "' already exists, " + (this.holders.isEmpty()
                    ? "but is not assigned to a member"
                    : "on " + String.join(", ", this.holders.stream().map((claim) -> claim.member().value()).toList()));
        }

    }

    /**
     * The ID occurs more than once in the request. Only the first occurrence is used.
     *
     * @param key the child ID
     */
    record Duplicate(ChildKey key) implements ChildError {

        @Override
        public String message() {
            return "child '" + this.key + "' occurs more than once in the request; only the first is used";
        }

    }

    /**
     * No child with this ID exists.
     *
     * @param key the child ID
     */
    record NotFound(ChildKey key) implements ChildError {

        @Override
        public String message() {
            return "there is no child '" + this.key + "'";
        }

    }

    /**
     * No member has the child's type.
     *
     * @param key the child ID
     * @param type the requested child type
     * @param known the child types that are available
     */
    record UnknownType(ChildKey key, String type, List<String> known) implements ChildError {

        /** Create an error with an unmodifiable copy of the known types. */
        public UnknownType {
            known = List.copyOf(known);
        }

        @Override
        public String message() {
            return "child '" + this.key + "' has the unknown type '" + this.type + "' (known: "
                    + (this.known.isEmpty() ? "none; is a class annotated with @HubProcess in a scanned package?"
                            : String.join(", ", this.known))
                    + ")";
        }

    }

    /**
     * The arguments are not valid for the child's type.
     *
     * @param key the child ID
     * @param detail a description of the problem
     */
    record InvalidArgs(ChildKey key, String detail) implements ChildError {

        @Override
        public String message() {
            return "invalid arguments for child '" + this.key + "': " + this.detail;
        }

    }

    /**
     * No response arrived within the timeout. The outcome is unknown: the operation may
     * still take effect.
     *
     * @param key the child ID
     * @param waitedFor a description of the members or the component that did not respond
     * @see ProcessHubOperations#find
     */
    record TimedOut(ChildKey key, String waitedFor) implements ChildError {

        @Override
        public String message() {
            return "child '" + this.key + "': timed out waiting for " + this.waitedFor
                    + "; the operation may still take effect, so check the outcome with find()";
        }

    }

    /**
     * The operation was not confirmed, because the member lost its quorum. As with
     * {@link TimedOut}, it may still take effect.
     *
     * @param key the child ID
     * @param visible the number of voters that the member can reach, including itself
     * @param required the number of voters that form a quorum
     * @see NoQuorumException
     */
    record NoQuorum(ChildKey key, int visible, int required) implements ChildError {

        @Override
        public String message() {
            return "child '" + this.key + "': no quorum, " + new Quorum(false, this.visible, this.required).lack()
                    + "; retry when the quorum is restored. The operation may still take effect, so check the outcome with find()";
        }

    }

    /**
     * The durable store did not accept the write. Nothing was changed.
     *
     * @param key the child ID
     * @param reason a description of the failure
     */
    record NotStored(ChildKey key, String reason) implements ChildError {

        @Override
        public String message() {
            return "child '" + this.key + "': " + this.reason + "; nothing was changed, try again later";
        }

    }

    /**
     * The hub rejected the operation for a reason that no other error type covers.
     *
     * @param key the child ID
     * @param reason a description of why the operation was rejected
     * @param cause the kind of reason, for code that has to distinguish it
     */
    record Refused(ChildKey key, String reason, Cause cause) implements ChildError {

        /**
         * Create an error whose cause is {@link Cause#OTHER}.
         * @param key the child ID
         * @param reason a description of why the operation was rejected
         */
        public Refused(ChildKey key, String reason) {
            this(key, reason, Cause.OTHER);
        }

        /** The kinds of reasons for a rejection. */
        public enum Cause {

            /** The start would undo a stop. */
            STOPPED,

            /** The resume has not ended a pause, because the child's spec declares it. */
            DECLARED_PAUSE,

            /** Any other reason. */
            OTHER

        }

        @Override
        public String message() {
            return "child '" + this.key + "': " + this.reason;
        }

    }

}
