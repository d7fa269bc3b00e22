package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.core.quorum.LoneVoterArbiter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.mock.env.MockEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

/** Tests the defaults that follow from the silence timeout. */
@Tag("configuration")
@Tag("quorum")
class SilenceTimeoutsTest {

    private static ProcessHubProperties bind(String properties) {
        MockEnvironment environment = new MockEnvironment();
        for (String property : properties.split(" +")) {
            environment.setProperty("processhub." + property.split("=")[0], property.split("=")[1]);
        }
        return Binder.get(environment).bindOrCreate("processhub", ProcessHubProperties.class);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            divergence      | hub-id=a                     | 5  | 5
            divergence      | cluster.silence-timeout=10s  | 12 | 12
            majority-quorum | hub-id=a                     | 12 | 12
            database        | hub-id=a                     | 15 | 12
            database        | cluster.silence-timeout=30s  | 35 | 32
            database        | cluster.heartbeat-timeout=5s | 5  | 5
            database        | cluster.heartbeat-timeout=40s | 40 | 40
            """)
    void explicitTimeoutsTakePrecedence(String strategy, String property, long heartbeat, long removal) {
        ProcessHubProperties properties = bind("partition-tolerance.strategy=" + strategy + " " + property);
        assertThat(heartbeatTimeout(properties)).hasSeconds(heartbeat);
        assertThat(properties.cluster().timeouts().removalTimeout(Duration.ofSeconds(heartbeat))).hasSeconds(removal);
    }

    @ParameterizedTest
    @CsvSource({ "10500ms, 5", "11s, 5", "15s, 9", "30s, 12" })
    void aShortThresholdOfADynamicQuorumRemainsValid(String threshold, long heartbeat) {
        assertThat(heartbeatTimeout(bind(
                "partition-tolerance.strategy=dynamic-quorum" + " partition-tolerance.dynamic-quorum.quorum-size=60"
                        + " partition-tolerance.dynamic-quorum.threshold-time=" + threshold)))
            .hasSeconds(heartbeat);
    }

    private static Duration heartbeatTimeout(ProcessHubProperties properties) {
        return properties.cluster().timeouts().heartbeatTimeout(List.of(properties.builtInPartitionTolerance()));
    }

    @Test
    void databaseTimeoutsFollowUnlessTheyAreSet() {
        String preset = "preset=database partition-tolerance.strategy=database cluster.silence-timeout=20s";
        assertThat(bind(preset).durability().checkedTimeLimit()).hasSeconds(18);
        assertThat(bind(preset + " durability.time-limit=2s").durability().checkedTimeLimit()).hasSeconds(2);
        assertThat(bind(preset).builtInPartitionTolerance())
            .isEqualTo(new LoneVoterArbiter(Duration.ofMinutes(2), Duration.ofSeconds(20)));
        assertThat(bind(preset + " partition-tolerance.database.outage=15s").builtInPartitionTolerance())
            .isEqualTo(new LoneVoterArbiter(Duration.ofSeconds(15), Duration.ofSeconds(15)));
    }

    @ParameterizedTest
    @CsvSource({ "cluster.silence-timeout=1s, expected: 2 s to 1 min",
            "cluster.silence-timeout=2m, expected: 2 s to 1 min",
            "cluster.silence-timeout=10s cluster.heartbeat-timeout=5s, at least 12 s" })
    void invalidValuesAreRejected(String properties, String message) {
        assertThatIllegalArgumentException().isThrownBy(bind(properties).cluster().timeouts()::validate)
            .withMessageContaining(message);
    }

}
