package io.processhub.internal.runtime;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.internal.protocol.ArbiterRecord;
import io.processhub.internal.protocol.Effect;
import org.jspecify.annotations.Nullable;

/**
 * Port to an arbiter outside the cluster: it keeps one ruling for each hub, which says
 * who votes.
 */
@FunctionalInterface
public interface Arbiter {

    /** Where the members agree among themselves, nobody asks one. */
    Arbiter NONE = (question) -> CompletableFuture
        .<@Nullable ArbiterRecord>failedFuture(new IllegalStateException("there is no arbiter"));

    /**
     * Confirms or replaces a ruling, if it is still the last one, in one step; answers
     * the one that holds then, or null if there is none. Never blocks. Fails after a time
     * limit; what failed may still be decided later.
     */
    CompletionStage<@Nullable ArbiterRecord> ask(Effect.AskArbiter question);

    /** Gives back what it needs; it may be asked again. */
    default void release() {
    }

}
