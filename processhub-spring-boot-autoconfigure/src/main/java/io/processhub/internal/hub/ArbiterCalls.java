package io.processhub.internal.hub;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.processhub.internal.protocol.ArbiterRecord;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.Polling;
import org.jspecify.annotations.Nullable;

/** Asks the arbiter for the coordinator, and brings the answers. */
final class ArbiterCalls {

    /** How long the end of a member waits for the arbiter to take note of it. */
    private static final Duration LAST_ANSWER = Duration.ofMillis(500);

    private final Arbiter arbiter;

    private final Consumer<CoordinatorInput> signals;

    ArbiterCalls(Arbiter arbiter, Consumer<CoordinatorInput> signals) {
        this.arbiter = arbiter;
        this.signals = signals;
    }

    void ask(Effect.AskArbiter question) {
        this.arbiter.ask(question)
            .whenComplete((@Nullable ArbiterRecord ruling, @Nullable Throwable failure) -> this.signals
                .accept(new CoordinatorInput.Ruled(ruling, (failure == null) ? null : FailureText.of(failure))));
    }

    /** This member has ended. Whoever comes next need not wait for it. */
    void close(List<Effect> farewell) throws InterruptedException {
        for (Effect effect : farewell) {
            if (effect instanceof Effect.AskArbiter question) {
                CompletableFuture<?> answer = this.arbiter.ask(question).toCompletableFuture();
                Polling.await(answer::isDone, LAST_ANSWER);
            }
        }
        this.arbiter.release();
    }

}
