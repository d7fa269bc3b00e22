package io.processhub.internal.core.local;

import io.processhub.Claim;

/**
 * A running range's request for further epochs, which a renewal of its claim satisfies.
 *
 * @param above the epoch that the claim must exceed, or 0 if there is no request
 * @param renewal the epoch of the renewal that was sent for that purpose, or 0 if none
 */
record EpochRequest(long above, long renewal) {

    static final EpochRequest NONE = new EpochRequest(0, 0);

    boolean isOpen() {
        return this.above > 0;
    }

    EpochRequest raisedTo(long epoch) {
        return new EpochRequest(Math.max(this.above, epoch), this.renewal);
    }

    EpochRequest withRenewal(long epoch) {
        return new EpochRequest(this.above, epoch);
    }

    /** Return what remains of this request once the range has switched to a claim. */
    EpochRequest remainingUnder(Claim claim) {
        return (!isOpen() || claim.epoch() > this.above) ? NONE : withRenewal(0);
    }

}
