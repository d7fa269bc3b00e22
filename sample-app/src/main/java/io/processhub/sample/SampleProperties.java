package io.processhub.sample;

import java.time.Duration;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the sample.
 *
 * @param demo whether to serve the {@code /demo} endpoints and monitor them
 * @param timeout the timeout of a check
 * @param memberTimeout the timeout of a request to another member, for example for a
 * monitor's results
 * @param checkpointInterval the time between checkpoints of a monitor's results; a crash
 * loses the results since the last checkpoint
 * @param callsAtOnce the maximum number of concurrent checks on this member
 * @param database the JDBC URL of an optional database that stores the latest result of
 * each monitor
 * @param mergeResults whether to merge the results of both sides after a partition
 */
@ConfigurationProperties("sample")
public record SampleProperties(@DefaultValue("true") boolean demo, @DefaultValue("10s") Duration timeout,
        @DefaultValue("2s") Duration memberTimeout, @DefaultValue("5s") Duration checkpointInterval,
        @DefaultValue("256") int callsAtOnce, @Nullable String database, @DefaultValue("true") boolean mergeResults) {

    public SampleProperties {
        requirePositive("sample.timeout", timeout);
        requirePositive("sample.member-timeout", memberTimeout);
        requirePositive("sample.checkpoint-interval", checkpointInterval);
        if (callsAtOnce < 1) {
            throw new IllegalArgumentException("sample.calls-at-once: " + callsAtOnce + " (expected: 1 or more)");
        }
    }

    private static void requirePositive(String name, Duration value) {
        if (!value.isPositive()) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: more than 0)");
        }
    }

}
