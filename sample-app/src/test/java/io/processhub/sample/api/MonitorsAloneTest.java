package io.processhub.sample.api;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.sample.CallResult;
import io.processhub.sample.Target;
import io.processhub.sample.UptimeMonitor;
import io.processhub.sample.UptimeMonitor.Args;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the application with its default configuration. The hub does not join other
 * members on the machine.
 */
@Tag("project")
@Tag("test-kits")
@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.demo=false")
@Tag("variation")
class MonitorsAloneTest {

    @Test
    void monitorReportsResults(@Autowired Monitors monitors, @Autowired ProcessHubTemplate hub) throws IOException {
        assertThat(hub.members()).hasSize(1);
        try (Target target = new Target()) {
            monitors
                .start(List.of(ChildSpec.of("site", UptimeMonitor.class,
                        new Args(target.url("/503"), Duration.ofMillis(100)))))
                .orThrow();
            await().until(() -> monitors.report("site").results().size() > 1);
            assertThat(monitors.report("site").results()).extracting(CallResult::status).containsOnly(503);
            monitors.stop("site");
        }
    }

    @Test
    void claimedMonitorThatIsNotRunningYetIsOmittedFromResults(@Autowired MonitorResults results,
            @Autowired ProcessHubTemplate hub) {
        Claim held = new Claim(hub.localMember().id(), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        ChildSpec spec = ChildSpec.of("arriving", "uptime-monitor", null);
        assertThat(results.of(List.of(new ChildRecord(spec, 1, 1, List.of(held), 1, 0)))).isEmpty();
    }

}
