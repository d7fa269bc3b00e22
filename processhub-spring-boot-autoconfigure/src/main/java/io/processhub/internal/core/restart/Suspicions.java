package io.processhub.internal.core.restart;

import io.processhub.Claim.Condition;
import io.processhub.Claim.Problem;
import io.processhub.MemberId;

/** Describes the problems of a child that is suspected of crashing its members. */
public final class Suspicions {

    private Suspicions() {
    }

    /** Return the problem for a suspect's condition, and the member that it concerns. */
    public static Problem of(Condition condition, MemberId member) {
        String text = switch (condition) {
            case AWAITING_SCREENING ->
                "Waiting for a screening: several members in a row were lost right after taking this child over, most recently %s.";
            case IN_SCREENING -> "In screening: this child is quarantined if its member, %s, is lost now.";
            case QUARANTINED_UNTIL_JOIN -> "Quarantined until another member joins: "
                    + "this child ran on two members that were lost in quick succession, most recently %s, "
                    + "and the cluster cannot afford to lose another. After a join, it starts automatically, "
                    + "but first waits up to processhub.restart.crash-window after each start of another suspect. "
                    + "Restart the child to release it now.";
            case QUARANTINED -> "Quarantined: several members in a row were lost right after starting this child, "
                    + "most recently %s. Fix the cause, then restart the child to release it.";
            case QUARANTINED_TEMPORARY -> "Quarantined temporary child: its member, %s, was lost, and this child "
                    + "may have been the cause. Restart the child to release it, or stop it.";
            default -> throw new IllegalArgumentException("condition: " + condition + " (expected: that of a suspect)");
        };
        return new Problem(condition, text.replace("%s", member.value()), member);
    }

    /** Return whether a child in this condition stays down because it is a suspect. */
    public static boolean parks(Condition condition) {
        return condition.isSuspect() && condition != Condition.AWAITING_SCREENING
                && condition != Condition.IN_SCREENING;
    }

}
