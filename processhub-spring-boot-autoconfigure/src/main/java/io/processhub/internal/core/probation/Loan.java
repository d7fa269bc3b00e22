package io.processhub.internal.core.probation;

import java.time.Duration;
import java.time.Instant;

import io.processhub.ChildRecord;
import io.processhub.Role;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.membership.LocalMember;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one child in a {@linkplain TypeTrials trial}. The child restarts in
 * place, and passes once it has worked. It fails if it is still failing after the
 * tolerance, which counts from its first failure.
 */
final class Loan {

    /** How long an arrival or a start may take, in addition to the tolerance. */
    private static final Duration STARTING_TIME = Duration.ofSeconds(30);

    /** A loan is {@code LOST} if the child does not arrive, or is taken away. */
    enum Result {

        OPEN, PASSED, FAILED, LOST

    }

    private final LocalMember member;

    private final Duration tolerance;

    private Result result = Result.OPEN;

    private boolean arrived;

    /** When the child was requested, has arrived, or has first failed. */
    private Instant since;

    private @Nullable String error;

    Loan(LocalMember member, Duration tolerance) {
        this.member = member;
        this.tolerance = tolerance;
        this.since = member.now();
    }

    Result result() {
        return this.result;
    }

    @Nullable String error() {
        return this.error;
    }

    /**
     * Compare the child's progress with the time.
     * @param replica its replica on this member, if any
     */
    void check(@Nullable LocalChild replica, @Nullable ChildRecord row) {
        LocalChild child = (replica != null && replica.role() == Role.ACTIVE) ? replica : null;
        if (child != null && !this.arrived) {
            this.arrived = true;
            this.since = this.member.now();
        }
        boolean waiting = child != null && child.phase() == ChildPhase.WAITING;
        if (child != null && child.hasWorked(this.member.now())) {
            end(Result.PASSED);
        }
        else if (row == null || row.isRemoved() || row.isPaused() || (child == null && this.arrived)) {
            end(Result.LOST);
        }
        else if ((child == null || child.run().isStuck() || !child.condition().isRunning())
                && this.member.hasElapsed(waiting ? this.tolerance : this.tolerance.plus(STARTING_TIME), this.since)) {
            end((this.arrived || this.error != null) ? Result.FAILED : Result.LOST);
        }
    }

    /**
     * Record a failure of the child.
     * @param parked whether its restart policy allows no further attempt
     */
    void failed(String cause, boolean parked) {
        if (this.error == null) {
            this.since = this.member.now();
        }
        this.error = cause;
        if (parked) {
            // Even a child that has passed must return, in order to run again.
            this.result = Result.FAILED;
        }
        else if (this.member.hasElapsed(this.tolerance, this.since)) {
            end(Result.FAILED);
        }
    }

    private void end(Result outcome) {
        this.result = (this.result == Result.OPEN) ? outcome : this.result;
    }

}
