package io.processhub.internal.execution.progress;

import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.ChildWork;
import io.processhub.Json;
import io.processhub.internal.core.protocol.ProgressExchange;
import org.jspecify.annotations.Nullable;

/**
 * The progress and the outcome of one execution. It appears on a {@link ProgressBoard}
 * from its first value until its end. Thread-safe.
 */
public final class WorkHandle implements ChildWork {

    private final ChildKey key;

    private final String method;

    private volatile @Nullable ProgressBoard board;

    private volatile boolean failed;

    private volatile boolean progressed;

    private volatile BooleanSupplier canceled = () -> false;

    private volatile Supplier<ClaimStatus> claim = () -> ClaimStatus.HELD;

    private ChildProgress.Status status = ChildProgress.Status.RUNNING;

    private @Nullable Supplier<Optional<Json>> value;

    private long number;

    public WorkHandle(ChildKey key, String method) {
        this.key = key;
        this.method = method;
    }

    public ChildKey key() {
        return this.key;
    }

    /** Return this work for the application's use. */
    public ChildWork publishingTo(ProgressBoard target, Supplier<ClaimStatus> claimStatus) {
        this.claim = claimStatus;
        this.board = target;
        return this;
    }

    /** Return the status of the claim on which the reports depend. Takes no lock. */
    public ClaimStatus claim() {
        return this.claim.get();
    }

    private ProgressBoard board() {
        return Objects.requireNonNull(this.board);
    }

    @Override
    public void publishProgress(@Nullable Object progress) {
        if (claim() == ClaimStatus.REVOKED) {
            end(ChildProgress.Status.LOST);
            return;
        }
        Supplier<Optional<Json>> captured = board().capture(this.key, progress);
        synchronized (this) {
            if (isRunning()) {
                if (this.value == null) {
                    this.number = board().add(this);
                }
                this.value = captured;
                this.progressed = true;
                board().changed(this);
            }
        }
    }

    /** Return whether a value has been published since the last call. Takes no lock. */
    public boolean takeProgress() {
        if (!this.progressed) {
            return false;
        }
        this.progressed = false;
        return true;
    }

    public void canceledIf(BooleanSupplier condition) {
        this.canceled = condition;
    }

    @Override
    public boolean isCanceled() {
        return this.canceled.getAsBoolean();
    }

    /** Record that the method or its commit has failed. */
    public void fail() {
        this.failed = true;
    }

    public void end() {
        ChildProgress.Status failure = isCanceled() ? ChildProgress.Status.CANCELED : ChildProgress.Status.FAILED;
        end(this.failed ? failure : ChildProgress.Status.COMPLETED);
    }

    /** End the work with a status, unless it has already ended. */
    public synchronized void end(ChildProgress.Status outcome) {
        if (isRunning()) {
            this.status = outcome;
            if (outcome == ChildProgress.Status.COMPLETED || claim() == ClaimStatus.HELD) {
                // This outcome remains true, whatever happens to the instance.
                this.claim = () -> ClaimStatus.HELD;
            }
            if (this.value != null) {
                board().remove(this);
                board().changed(this);
            }
        }
    }

    public synchronized boolean isRunning() {
        return this.status == ChildProgress.Status.RUNNING;
    }

    /** Return the position of this work among all that have published on this member. */
    public synchronized long number() {
        return this.number;
    }

    /**
     * Describe work that has published a value. If the result shows an end, the board's
     * listener has been notified of it.
     */
    public ProgressExchange.Report report() {
        ChildProgress.Status current;
        Supplier<Optional<Json>> latest;
        synchronized (this) {
            current = this.status;
            latest = Objects.requireNonNull(this.value);
        }
        return new ProgressExchange.Report(board().idOf(number()), this.method, current, latest.get().orElse(null));
    }

}
