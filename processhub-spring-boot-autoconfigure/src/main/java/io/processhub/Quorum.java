package io.processhub;

/**
 * A snapshot of whether this member has the quorum that it needs to run children.
 *
 * @param held whether enough voters have recently confirmed this member's lease; always
 * {@code true} if no quorum is required
 * @param visible the number of voters that this member can reach, including itself
 * @param required the number of voters that form a quorum, or 0 if every side of a
 * network partition keeps running
 */
public record Quorum(boolean held, int visible, int required) {

    /**
     * Describe why the quorum is not held: either too few voters are visible, or too few
     * have confirmed the lease.
     * @return a clause for use in messages, which is meaningful only if the quorum is not
     * held
     */
    public String lack() {
        return (this.visible < this.required)
                ? this.visible + " of the " + this.required + " voting members required for a quorum are visible"
                : this.visible + " voting members are visible, but fewer than the required " + this.required
                        + " have confirmed in time that children may run here";
    }

}
