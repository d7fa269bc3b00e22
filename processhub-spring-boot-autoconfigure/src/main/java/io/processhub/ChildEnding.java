package io.processhub;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * Describes how a child ended.
 *
 * @param key the child ID
 * @param type the child type
 * @param outcome whether the child completed, failed or was stopped
 * @param error the failure, at most {@link Claim#MAX_ERROR_LENGTH} characters long, or
 * {@code null} unless the child failed
 * @param by who stopped the child: {@code application}, {@code operator <name>},
 * {@code source <name>} or {@code hub}; {@code null} unless the child was stopped
 * @param at when the child ended, or when its stop was requested
 * @param member the member on which the child ended, or {@code null} if no member held
 * it, for example because it was paused
 * @see ProcessHubOperations#ended(String)
 */
public record ChildEnding(ChildKey key, String type, Outcome outcome, @Nullable String error, @Nullable String by,
        Instant at, @Nullable MemberId member) {

    /** The way in which a child ended. */
    public enum Outcome {

        /** The child's {@code run} method returned, and the child is not permanent. */
        COMPLETED,

        /**
         * The child failed and is not restarted: it is temporary, or its bean could not
         * be created while the start request was waiting for it.
         */
        FAILED,

        /** The child was stopped on request. */
        STOPPED

    }

    /**
     * Describe the ending for a log or error message.
     * @return a clause such as {@code it was stopped by operator alice at <time> on
     * <member>}
     */
    public String description() {
        String where = " at " + this.at + ((this.member != null) ? " on " + this.member : "");
        return switch (this.outcome) {
            case COMPLETED -> "it completed" + where;
            case FAILED -> "it failed" + where + ": " + this.error;
            case STOPPED -> "it was stopped by " + this.by + where;
        };
    }

}
