package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;

import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.internal.hazelcast.map.HazelcastHeartbeat;
import io.processhub.partition.Divergence;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("quorum")
@Tag("configuration")
class ExpectedFailoverTest {

    @Test
    void failoverWithoutQuorumDoesNotDependOnLease() {
        assertThat(ExpectedFailover.of(TestSettings.of(new Divergence(), Duration.ofMinutes(1), false), heartbeat())
            .text()).isEqualTo("failover takes about 0.5 s if a member is killed, 6 s if it is disconnected");
    }

    @ParameterizedTest(name = "lease {0}, trust {1} → {2}")
    @CsvSource({ "PT1S, false, 1.1 s", "PT1S, true, 0.5 s", "PT0.2S, false, 0.5 s", "PT2S, false, 2.1 s" })
    void failoverWithQuorumWaitsForLeaseUnlessRefusedConnectionsAreTrusted(Duration lease, boolean trust,
            String killed) {
        assertThat(ExpectedFailover.of(TestSettings.of(new MajorityQuorum(1, true), lease, trust), heartbeat()).text())
            .isEqualTo("failover takes about " + killed
                    + " if a member is killed, 6 s if it is disconnected (11 s if the oldest member is disconnected too)");
    }

    private static HazelcastHeartbeat heartbeat() {
        return TestSettings.heartbeat(1, 5);
    }

}
