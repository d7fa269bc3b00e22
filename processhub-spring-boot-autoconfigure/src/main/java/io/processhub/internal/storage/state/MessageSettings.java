package io.processhub.internal.storage.state;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

import io.processhub.internal.Values;
import io.processhub.internal.core.protocol.LimitMessage;
import org.jspecify.annotations.Nullable;

/**
 * The limits of stored messages.
 *
 * @param maxSize the maximum size of a message's arguments, in bytes
 * @param maxBacklog the number of due messages at which a receiver gets no more
 * @param maxAttempts the number of failures after which a message is a dead letter
 * @param receivers the settings of particular child types
 */
public record MessageSettings(long maxSize, int maxBacklog, int maxAttempts, List<ReceiverSettings> receivers) {

    public static final MessageSettings DEFAULT = new MessageSettings(64 * 1024, 100_000, 20, List.of());

    public MessageSettings {
        Values.check(maxSize >= 1 && maxSize <= 1 << 20, "max-size", maxSize + "B", "1B to 1MB");
        Values.check(maxBacklog >= 1, "max-backlog", maxBacklog, "1 or more");
        Values.check(maxAttempts >= 1, "max-attempts", maxAttempts, "1 or more");
        requireOnePerType(receivers, ReceiverSettings::isLimited, "limits");
        requireOnePerType(receivers, (receiver) -> receiver.retries() != null, "retries");
        requireOnePerType(receivers, (receiver) -> receiver.timeout() != null, "a timeout");
    }

    private static void requireOnePerType(List<ReceiverSettings> receivers, Predicate<ReceiverSettings> filter,
            String what) {
        Map<String, String> names = new HashMap<>();
        receivers.stream().filter(filter).forEach((receiver) -> receiver.types().forEach((type) -> {
            String other = names.put(type, receiver.name());
            if (other != null && !other.equals(receiver.name())) {
                throw new IllegalArgumentException("receivers: " + type + " (expected: one entry with " + what
                        + " for this type, but '" + other + "' and '" + receiver.name() + "' both have some)");
            }
        }));
    }

    /** Return these settings for a member that has the given child types. */
    public MessageSettings forTypes(List<String> known) {
        return new MessageSettings(this.maxSize, this.maxBacklog, this.maxAttempts,
                this.receivers.stream().map((receiver) -> receiver.resolve(known)).distinct().toList());
    }

    /** Return the limits that this member announces. */
    public List<LimitMessage.Limit> limits() {
        return this.receivers.stream()
            .filter(ReceiverSettings::isLimited)
            .map((receiver) -> new LimitMessage.Limit(receiver.name(), receiver.types(), receiver.total(),
                    receiver.perGroup()))
            .toList();
    }

    public @Nullable Duration timeoutOf(String type) {
        for (ReceiverSettings receiver : this.receivers) {
            if (receiver.timeout() != null && receiver.types().contains(type)) {
                return receiver.timeout();
            }
        }
        return null;
    }

    public ReceiverSettings.Retries retriesOf(String type) {
        return this.receivers.stream()
            .filter((receiver) -> receiver.types().contains(type))
            .flatMap((receiver) -> Stream.ofNullable(receiver.retries()))
            .findFirst()
            .orElseGet(() -> new ReceiverSettings.Retries(this.maxAttempts, ReceiverSettings.Retries.INITIAL_BACKOFF,
                    ReceiverSettings.Retries.MAX_BACKOFF));
    }

}
