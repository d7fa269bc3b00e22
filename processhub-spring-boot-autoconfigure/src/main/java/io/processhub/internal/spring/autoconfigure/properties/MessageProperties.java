package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import io.processhub.internal.Values;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.state.ReceiverSettings;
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
 * max-concurrent-per-group, max-per-second-per-group, reserved-for-high,
 * reserved-for-high-per-group, timeout, max-attempts, initial-backoff and max-backoff.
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
     * @param maxConcurrentPerGroup Maximum number of messages of one group that run at
     * once in the cluster.
     * @param maxPerSecondPerGroup Maximum number of messages of one group that start per
     * second in the cluster. May be a fraction.
     * @param reservedForHigh Number of the max-concurrent places that only messages with
     * the priority HIGH may use.
     * @param reservedForHighPerGroup Number of the max-concurrent-per-group places that
     * only messages with the priority HIGH may use.
     * @param timeout Time after which a running message is interrupted, which counts as a
     * failed attempt.
     * @param maxAttempts Number of failed attempts after which a message becomes a dead
     * letter.
     * @param initialBackoff Delay before the first retry. It doubles with each failure.
     * Defaults to one second.
     * @param maxBackoff Maximum delay before a retry. Defaults to one minute, or to the
     * initial backoff if that is longer.
     */
    public record Receiver(@DefaultValue List<String> types, @Nullable Integer maxConcurrent,
            @Nullable Double maxPerSecond, @Nullable Integer maxConcurrentPerGroup,
            @Nullable Double maxPerSecondPerGroup, @Nullable Integer reservedForHigh,
            @Nullable Integer reservedForHighPerGroup, @Nullable Duration timeout, @Nullable Integer maxAttempts,
            @Nullable Duration initialBackoff, @Nullable Duration maxBackoff) {

        ReceiverSettings toSettings(String name, int defaultAttempts) {
            Values.check(this.timeout == null || (this.timeout.toDays() <= 365 && this.timeout.toSeconds() >= 1),
                    "timeout", this.timeout, "1s to 365d");
            return new ReceiverSettings(name, this.types.isEmpty() ? List.of(name) : List.copyOf(this.types),
                    allowance("", this.maxConcurrent, this.maxPerSecond, this.reservedForHigh), allowance("-per-group",
                            this.maxConcurrentPerGroup, this.maxPerSecondPerGroup, this.reservedForHighPerGroup),
                    retries(defaultAttempts), this.timeout);
        }

        private static Allowance allowance(String suffix, @Nullable Integer concurrent, @Nullable Double perSecond,
                @Nullable Integer reserved) {
            Values.check(concurrent == null || (concurrent >= 1 && concurrent <= 10_000), "max-concurrent" + suffix,
                    concurrent, "1 to 10000");
            Values.check(perSecond == null || (perSecond >= 0.001 && perSecond <= 10_000), "max-per-second" + suffix,
                    perSecond, "0.001 to 10000");
            Values.check(
                    reserved == null || reserved == 0 || (reserved > 0 && concurrent != null && reserved < concurrent),
                    "reserved-for-high" + suffix, reserved,
                    "0 or more, and less than max-concurrent" + suffix + ", which must be set");
            return new Allowance(Objects.requireNonNullElse(concurrent, 0), Objects.requireNonNullElse(perSecond, 0.0),
                    Objects.requireNonNullElse(reserved, 0));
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
