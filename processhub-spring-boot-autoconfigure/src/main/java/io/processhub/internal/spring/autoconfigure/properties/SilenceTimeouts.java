package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.Values;
import io.processhub.internal.core.partition.DynamicQuorum;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import org.jspecify.annotations.Nullable;

/**
 * The timeouts that follow from {@code processhub.cluster.silence-timeout}.
 *
 * @param configured that property, if it is set
 * @param heartbeatTimeout the configured heartbeat timeout, which takes precedence
 */
public record SilenceTimeouts(@Nullable Duration configured, @Nullable Duration heartbeatTimeout,
        Duration heartbeatInterval) {

    private static final Duration DEFAULT = Duration.ofSeconds(10);

    private static final Duration MIN = Duration.ofSeconds(2);

    private static final Duration MAX = Duration.ofMinutes(1);

    /** Lets the arbiter decide before Hazelcast, which does not know who has won. */
    private static final Duration ARBITER_LEAD = Duration.ofSeconds(3);

    private static final Duration THRESHOLD_LEAD = Duration.ofSeconds(6);

    void validate() {
        Values.check(this.configured == null || this.configured.equals(silence()), "silence-timeout", this.configured,
                "2 s to 1 min");
        if (this.configured != null && this.heartbeatTimeout != null
                && this.heartbeatTimeout.compareTo(derivedRemoval()) < 0) {
            throw new IllegalArgumentException(
                    "heartbeat-timeout: " + this.heartbeatTimeout + " (expected: not set, or at least "
                            + derivedRemoval().toSeconds() + " s, because it must outlast silence-timeout)");
        }
    }

    Duration silence() {
        return Duration.ofMillis(Math.clamp(Objects.requireNonNullElse(this.configured, DEFAULT).toMillis(),
                MIN.toMillis(), MAX.toMillis()));
    }

    /** The last contact precedes a silence by up to one interval, and so may the next. */
    private Duration derivedRemoval() {
        return Duration.ofSeconds(silence().plusMillis(999).toSeconds()).plus(this.heartbeatInterval.multipliedBy(2));
    }

    Duration heartbeatTimeout(List<PartitionToleranceStrategy> strategies) {
        if (this.heartbeatTimeout != null) {
            return this.heartbeatTimeout;
        }
        Duration wanted = derivedRemoval()
            .plus(strategies.stream().anyMatch((strategy) -> strategy.arbiterOutage().isPresent()) ? ARBITER_LEAD
                    : Duration.ZERO);
        if (this.configured != null) {
            return wanted;
        }
        Duration shortest = HazelcastSettings.DEFAULT.heartbeatTimeout();
        // A configured threshold must remain valid if no timeout is configured.
        return strategies.stream()
            .filter((strategy) -> strategy.quorum(1) > 0)
            .map((strategy) -> (strategy instanceof DynamicQuorum dynamic)
                    ? Collections
                        .min(List.of(wanted, Duration.ofSeconds(dynamic.threshold().minus(THRESHOLD_LEAD).toSeconds())))
                    : wanted)
            .min(Comparator.naturalOrder())
            .filter((timeout) -> timeout.compareTo(shortest) > 0)
            .orElse(shortest);
    }

    /**
     * Return the time without contact after which a hub considers a member lost.
     * @param actual the heartbeat timeout of the Hazelcast member
     */
    public Duration removalTimeout(Duration actual) {
        if (actual.equals(HazelcastHeartbeat.NEVER)) {
            // The hub still repeats its requests to a silent member.
            return HazelcastSettings.DEFAULT.heartbeatTimeout();
        }
        boolean derived = this.configured != null
                || this.heartbeatTimeout == null && actual.equals(derivedRemoval().plus(ARBITER_LEAD));
        return derived ? Collections.min(List.of(actual, derivedRemoval())) : actual;
    }

    /** Hazelcast rejects an operation that has been in flight for longer. */
    Duration callTimeout() {
        return derivedRemoval().plus(ARBITER_LEAD);
    }

    /**
     * Return the default timeout of a database operation. It ends just before a call or a
     * start that waits for the default silence does, so that the caller learns the cause.
     */
    Duration databaseTimeout() {
        return silence().multipliedBy(90).dividedBy(100);
    }

    /** Return the time from the save timeout until a silent member's data has moved. */
    Duration takeoverGrace() {
        return callTimeout().plus(ARBITER_LEAD).minus(saveTimeout());
    }

    Duration saveTimeout() {
        return silence().multipliedBy(95).dividedBy(100);
    }

}
