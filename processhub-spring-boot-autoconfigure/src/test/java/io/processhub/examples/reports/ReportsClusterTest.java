package io.processhub.examples.reports;

import java.time.Duration;
import java.time.Instant;

import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("test-kits")
@Tag("schedules")
@Tag("variation")
class ReportsClusterTest {

    @Test
    void reportIsSentAtTwo() {
        TestClock clock = new TestClock(Instant.parse("2027-01-10T01:59:00Z"));
        try (ClusterTestKit cluster = ClusterTestKit.of(ReportsApplication.class).clock(clock).start(1)) {
            clock.advance(Duration.ofMinutes(1));
            TestMember member = cluster.awaitRunning("@schedule/nightly-report");
            await().untilAsserted(() -> assertThat(member.bean(ReportsApplication.class).sent()).hasSize(1));
        }
    }

}
