package io.processhub.internal.restart;

import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * The reason why a child is suspected of crashing its members. The mark is stored as the
 * claim's error text, so it moves with the claim and members of earlier versions can read
 * the record. Members of different versions compare the prefixes, which must therefore
 * never be reworded.
 */
public enum QuarantineMark {

    /** The child has not been started yet, because suspects are started in turns. */
    WAITING("Waiting for a trial start: ",
            "several members in a row were lost right after taking this child over, most recently %s."),

    /** The child is the only suspect that its member has started recently. */
    ON_TRIAL("On trial: ", "this child is quarantined if its member, %s, is lost now."),

    /** The child is not started, because the cluster would not survive another crash. */
    DEFERRED("Quarantined until another member joins: ",
            "this child ran on two members that were lost in quick succession, most recently %s, "
                    + "and the cluster cannot afford to lose another. Restart the child to release it now."),

    /** The child's member was lost while the child was on trial. */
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

    /** Return the mark in the error text of a claim, or null if it has none. */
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

    /** Return whether the child is parked under this claim as a suspect. */
    public static boolean isQuarantined(Claim claim) {
        return claim.state() == Claim.State.FAILED && of(claim.error()) != null;
    }

    /** Return whether a child with this mark is parked. */
    public boolean parks() {
        return this != WAITING && this != ON_TRIAL;
    }

    /** Return the error text for a claim. */
    public String text(MemberId member) {
        return this.prefix + this.explanation.replace("%s", member.value());
    }

}
