package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future.State;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import org.jspecify.annotations.Nullable;

/**
 * An erasure that an operator has started on this member. It can outlast its HTTP
 * request, so the dashboard reads its outcome from the hub's summary.
 */
public record OperatorErasure(ErasureSelector selector, Instant startedAt, CompletableFuture<ErasureResult> outcome) {

    /** An erasure with neither a result nor a failure is still running. */
    public record Row(ErasureSelector selector, Instant startedAt, @Nullable ErasureResult result,
            @Nullable String failure) {
    }

    Row row(SanitizedValues values) {
        State state = this.outcome.state();
        return new Row(this.selector, this.startedAt, (state == State.SUCCESS) ? this.outcome.resultNow() : null,
                (state == State.FAILED) ? values.error(this.outcome.exceptionNow().getMessage(), null) : null);
    }

}
