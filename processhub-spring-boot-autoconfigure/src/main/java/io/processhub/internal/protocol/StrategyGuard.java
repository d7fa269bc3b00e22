package io.processhub.internal.protocol;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Calls a strategy that may be application code. If the strategy throws an exception or
 * returns {@code null}, the failure is reported and affects only the operation that needs
 * the result.
 *
 * @param kind the kind of strategy, such as {@code distribution}
 * @param failures receives the failures
 */
public record StrategyGuard(String kind, Consumer<Effect.Report> failures) {

    /** Create a guard for use on the hub's loop, which reports failures as effects. */
    public StrategyGuard(String kind, Outbox outbox) {
        this(kind, (Consumer<Effect.Report>) outbox::add);
    }

    /** Return the result of the call, or {@code null} if it fails. */
    public <T> @Nullable T ask(Supplier<T> call) {
        try {
            return Objects.requireNonNull(call.get(), "The strategy returned null");
        }
        catch (RuntimeException | Error ex) {
            this.failures.accept(new Effect.Report("the " + this.kind + " strategy failed", ex));
            return null;
        }
    }

    /** Return the result of the call, or the fallback if it fails. */
    public <T> T ask(Supplier<T> call, T fallback) {
        T result = ask(call);
        return (result != null) ? result : fallback;
    }

    /** Return the result of the call, or the fallback if it fails or is not positive. */
    public Duration time(Supplier<Duration> call, Duration fallback) {
        Duration time = ask(call, fallback);
        return time.isPositive() ? time : fallback;
    }

}
