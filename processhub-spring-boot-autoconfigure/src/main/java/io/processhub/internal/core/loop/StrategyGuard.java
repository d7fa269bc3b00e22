package io.processhub.internal.core.loop;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Calls a strategy that may be application code. If the strategy throws an exception or
 * returns {@code null}, the failure is reported and affects only the operation that needs
 * the result.
 */
public final class StrategyGuard {

    private final String kind;

    private final Consumer<Effect.LogFailure> failures;

    /**
     * Create an instance.
     * @param kind the kind of strategy, such as {@code distribution}
     * @param failures receives the failures
     */
    public StrategyGuard(String kind, Consumer<Effect.LogFailure> failures) {
        this.kind = kind;
        this.failures = failures;
    }

    /**
     * Create a guard for use on the hub's event loop. It adds failures to the outbox,
     * from which they are logged.
     */
    public StrategyGuard(String kind, Outbox outbox) {
        this(kind, (Consumer<Effect.LogFailure>) outbox::add);
    }

    /** Return the result of the call, or {@code null} if it fails. */
    public <T> @Nullable T invoke(Supplier<T> call) {
        try {
            return Objects.requireNonNull(call.get(), "The strategy returned null");
        }
        catch (RuntimeException | Error ex) {
            this.failures.accept(new Effect.LogFailure("the " + this.kind + " strategy failed", ex));
            return null;
        }
    }

    /** Return the result of the call, or the fallback if it fails. */
    public <T> T invoke(Supplier<T> call, T fallback) {
        T result = invoke(call);
        return (result != null) ? result : fallback;
    }

    /** Return the result of the call, or the fallback if it fails or is not positive. */
    public Duration time(Supplier<Duration> call, Duration fallback) {
        Duration time = invoke(call, fallback);
        return time.isPositive() ? time : fallback;
    }

}
