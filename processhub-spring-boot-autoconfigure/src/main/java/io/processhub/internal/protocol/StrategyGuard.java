package io.processhub.internal.protocol;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Asks a strategy, which may be the application's own: one that throws, or answers null,
 * is reported and harms nothing but the operation that needs its answer.
 *
 * @param kind such as {@code distribution}
 * @param outbox where failures are reported
 */
public record StrategyGuard(String kind, Outbox outbox) {

    /** What it answers, null if it fails. */
    public <T> @Nullable T ask(Supplier<T> question) {
        try {
            return Objects.requireNonNull(question.get(), "it answered null");
        }
        catch (RuntimeException | Error ex) {
            this.outbox.add(new Effect.Report("the " + this.kind + " strategy failed", ex));
            return null;
        }
    }

    /**
     * The time that it answers, another one if it fails, or if the time is not above 0.
     */
    public Duration time(Supplier<Duration> question, Duration otherwise) {
        Duration time = ask(question);
        return (time == null || !time.isPositive()) ? otherwise : time;
    }

}
