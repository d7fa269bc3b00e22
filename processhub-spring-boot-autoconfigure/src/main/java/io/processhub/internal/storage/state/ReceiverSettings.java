package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

import io.processhub.internal.Values;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.support.time.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * The limits, retries and timeout of the messages to some child types.
 *
 * @param name identifies the limit throughout the cluster
 * @param total the limit of all messages
 * @param perGroup the limit of each group
 * @param retries the retries, or {@code null} if these settings do not change them
 * @param timeout the timeout of an attempt, or {@code null} if these settings have none
 */
public record ReceiverSettings(String name, List<String> types, Allowance total, Allowance perGroup,
        @Nullable Retries retries, @Nullable Duration timeout) {

    /** Return a type as an environment variable names it. */
    private static String uniform(String type) {
        return type.toLowerCase(Locale.ROOT).replace("-", "");
    }

    /** Return these settings with the types that environment variables have named. */
    ReceiverSettings resolve(List<String> known) {
        List<String> resolved = this.types.stream()
            .map((named) -> known.contains(named) ? named
                    : known.stream().filter((type) -> uniform(type).equals(named)).findFirst().orElse(named))
            .toList();
        // The name identifies the limit, however a member has spelled it.
        return new ReceiverSettings(this.types.equals(List.of(this.name)) ? resolved.getFirst() : this.name, resolved,
                this.total, this.perGroup, this.retries, this.timeout);
    }

    public boolean isLimited() {
        return this.total.isLimited() || this.perGroup.isLimited();
    }

    /** How often and when a failed message is attempted again. */
    public record Retries(int maxAttempts, Duration initialBackoff, Duration maxBackoff) {

        public static final Duration INITIAL_BACKOFF = Duration.ofSeconds(1);

        public static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

        public Retries {
            Values.check(maxAttempts >= 1, "max-attempts", maxAttempts, "1 or more");
            requireRange("initial-backoff", initialBackoff, Duration.ofMillis(1), "1ms");
            requireRange("max-backoff", maxBackoff, initialBackoff, "initial-backoff");
        }

        private static void requireRange(String name, Duration value, Duration min, String minText) {
            Values.check(value.compareTo(min) >= 0 && value.toDays() <= 365, name, value, minText + " to 365d");
        }

        /**
         * Return the delay after the given number of failures, which doubles each time.
         */
        public Duration delay(int failures) {
            return Backoff.doubling(this.initialBackoff, this.maxBackoff).delay(failures);
        }

        /**
         * Return the delay after failures that are not counted. Waiting for as long as
         * they have lasted also doubles it each time.
         */
        public Duration delayAfter(Duration failing) {
            return Duration
                .ofMillis(Math.clamp(failing.toMillis(), this.initialBackoff.toMillis(), this.maxBackoff.toMillis()));
        }

    }

}
