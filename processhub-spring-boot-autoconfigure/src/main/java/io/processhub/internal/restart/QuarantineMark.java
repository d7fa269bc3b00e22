package io.processhub.internal.restart;

import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The status of a child that is suspected of crashing its members. Such a child gets a
 * <em>trial</em>: it is started apart from the other suspected children, to see whether
 * its member crashes.
 * <p>
 * The status is stored as the claim's error text. It therefore moves with the claim, and
 * members that run an older ProcessHub version can still read the record. Members of
 * different versions compare the prefixes, which must never be reworded.
 */
public enum QuarantineMark {

    /**
     * The child has not been started yet, because suspected children are started one
     * group at a time.
     */
    WAITING("Waiting for a trial start: ",
            "several members in a row were lost right after taking this child over, most recently %s."),

    /**
     * The child is running, and is the only suspected child that its member has started
     * recently.
     */
    ON_TRIAL("On trial: ", "this child is quarantined if its member, %s, is lost now."),

    /** The child is not started, because the cluster would not survive another crash. */
    DEFERRED("Quarantined until another member joins: ",
            "this child ran on two members that were lost in quick succession, most recently %s, "
                    + "and the cluster cannot afford to lose another. After a join, it starts automatically, "
                    + "but first waits up to processhub.restart.crash-window after each start of another suspect. "
                    + "Restart the child to release it now."),

    /**
     * The child is quarantined, because its member was lost while it was
     * {@link #ON_TRIAL}.
     */
    CONFIRMED("Quarantined: ",
            "several members in a row were lost right after starting this child, most recently %s. "
                    + "Fix the cause, then restart the child to release it."),

    /** The child is temporary and must not get a second chance to crash a member. */
    TEMPORARY("Quarantined temporary child: ", "its member, %s, was lost, and this child may have been the cause. "
            + "Restart the child to release it, or stop it.");

    private static final QuarantineMark[] ALL = values();

    private final String prefix;

    private final String explanation;

    QuarantineMark(String prefix, String explanation) {
        this.prefix = prefix;
        this.explanation = explanation;
    }

    /**
     * Return the constant that the error text of a claim starts with, or {@code null} if
     * there is none.
     */
    public static @Nullable QuarantineMark of(@Nullable String error) {
        if (error != null) {
            for (QuarantineMark mark : ALL) {
                if (error.startsWith(mark.prefix)) {
                    return mark;
                }
            }
        }
        return null;
    }

    /**
     * Return whether the claim shows a child that is parked because it may have crashed a
     * member.
     */
    public static boolean isQuarantined(Claim claim) {
        return claim.state() == Claim.State.FAILED && of(claim.error()) != null;
    }

    /** Return whether a child with this status is parked. */
    public boolean parks() {
        return this != WAITING && this != ON_TRIAL;
    }

    /** Return the error text for a claim. */
    public String text(MemberId member) {
        return this.prefix + this.explanation.replace("%s", member.value());
    }

}
