package io.processhub.internal.cluster.arbiter;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.Effect;
import org.jspecify.annotations.Nullable;

/**
 * Provides access to an arbiter outside the cluster, such as the application's database.
 * For each hub, the arbiter stores one record that lists the voters.
 */
@FunctionalInterface
public interface Arbiter {

    /** Placeholder for hubs whose members agree on the voters among themselves. */
    Arbiter NONE = (question) -> CompletableFuture
        .<@Nullable ArbiterRecord>failedFuture(new IllegalStateException("No arbiter is configured"));

    /**
     * Atomically touch, confirm or replace the record, provided that it is still the
     * current one. Never blocks. The returned stage fails after a timeout, but a request
     * that failed may still take effect later.
     * @return the record after the operation, or {@code null} if there is none
     */
    CompletionStage<@Nullable ArbiterRecord> ask(Effect.CallArbiter question);

    /**
     * Read the record, if possible without waiting for {@link #ask}. Never blocks.
     * @return the record, or {@code null} if there is none
     */
    default CompletionStage<@Nullable ArbiterRecord> read() {
        return ask(new Effect.CallArbiter(-1, null, Duration.ZERO));
    }

    /** Release any resources. The arbiter can still be used afterwards. */
    default void release() {
    }

}
