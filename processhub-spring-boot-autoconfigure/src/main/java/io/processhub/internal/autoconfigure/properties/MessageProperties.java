package io.processhub.internal.autoconfigure.properties;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.internal.state.MessageSettings;
import io.processhub.internal.state.ReceiverSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Properties for stored messages.
 *
 * @param maxSize Maximum size of the arguments of a stored message.
 * @param maxBacklog Number of due messages for one receiver at which further sends to it
 * fail.
 * @param maxAttempts Number of failed attempts after which a message becomes a dead
 * letter.
 * @param receivers Limits and retries of messages, keyed by the receiver's type or by a
 * name for several types. Each entry can have types, max-concurrent, max-per-second,
 * max-attempts, initial-backoff and max-backoff.
 */
public record MessageProperties(@DefaultValue("64KB") DataSize maxSize, @DefaultValue("100000") int maxBacklog,
        @DefaultValue("20") int maxAttempts, @DefaultValue Map<String, Receiver> receivers) {

    MessageSettings toSettings() {
        List<ReceiverSettings> settings = this.receivers.entrySet()
            .stream()
            .map((entry) -> PropertyValidation.under("processhub.messages.receivers." + entry.getKey(),
                    () -> entry.getValue().toSettings(entry.getKey(), Math.max(1, this.maxAttempts))))
            .toList();
        return new MessageSettings(this.maxSize.toBytes(), this.maxBacklog, this.maxAttempts, settings);
    }

    /**
     * Properties for the messages to some child types.
     *
     * @param types Child types that share these limits. Defaults to the name of the
     * entry.
     * @param maxConcurrent Maximum number of messages that run at once in the cluster.
     * @param maxPerSecond Maximum number of messages that start per second in the
     * cluster. May be a fraction.
     * @param maxAttempts Number of failed attempts after which a message becomes a dead
     * letter.
     * @param initialBackoff Delay before the first retry. It doubles with each failure.
     * Defaults to one second.
     * @param maxBackoff Maximum delay before a retry. Defaults to one minute, or to the
     * initial backoff if that is longer.
     */
    public record Receiver(@DefaultValue List<String> types, @Nullable Integer maxConcurrent,
            @Nullable Double maxPerSecond, @Nullable Integer maxAttempts, @Nullable Duration initialBackoff,
            @Nullable Duration maxBackoff) {

        ReceiverSettings toSettings(String name, int defaultAttempts) {
            PropertyValidation.check(
                    this.maxConcurrent == null || (this.maxConcurrent >= 1 && this.maxConcurrent <= 10_000),
                    "max-concurrent", this.maxConcurrent, "1 to 10000");
            PropertyValidation.check(
                    this.maxPerSecond == null || (this.maxPerSecond >= 0.001 && this.maxPerSecond <= 10_000),
                    "max-per-second", this.maxPerSecond, "0.001 to 10000");
            return new ReceiverSettings(name, this.types.isEmpty() ? List.of(name) : List.copyOf(this.types),
                    Objects.requireNonNullElse(this.maxConcurrent, 0),
                    Objects.requireNonNullElse(this.maxPerSecond, 0.0), retries(defaultAttempts));
        }

        private ReceiverSettings.@Nullable Retries retries(int defaultAttempts) {
            if (this.maxAttempts == null && this.initialBackoff == null && this.maxBackoff == null) {
                return null;
            }
            Duration initial = Objects.requireNonNullElse(this.initialBackoff,
                    ReceiverSettings.Retries.INITIAL_BACKOFF);
            return new ReceiverSettings.Retries(Objects.requireNonNullElse(this.maxAttempts, defaultAttempts), initial,
                    Objects.requireNonNullElse(this.maxBackoff,
                            Collections.max(List.of(initial, ReceiverSettings.Retries.MAX_BACKOFF))));
        }

    }

}
