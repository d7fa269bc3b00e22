package io.processhub.internal.member.hub;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.support.Counters;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Shuts down the last member while it cannot use its database. */
@Tag("database")
@Tag("supervision")
@Tag("extended")
@ExtendWith(OutputCaptureExtension.class)
class OutageShutdownClusterTest {

    @AutoClose
    private final TestDatabase database = TestDatabase.postgres();

    @Test
    void proxyThatEndsBeforeTheLastMemberIsReported(CapturedOutput output) throws IOException {
        DatabaseEndpoint proxy = new DatabaseEndpoint(this.database.url());
        try (TestApplications cluster = TestApplications.withPreset(proxy.url()); proxy) {
            start(cluster);
        }
        assertThat(output.getAll().lines())
            .anyMatch((line) -> line.contains("WARN") && line.contains("stop the proxy after the application"));
    }

    @Tag("long")
    @Test
    void hangingDatabaseDoesNotDelayEachStepOfTheShutdown(CapturedOutput output) throws IOException {
        // The shutdown rightly waits for buffered states, so none must be buffered.
        try (DatabaseEndpoint endpoint = new DatabaseEndpoint(this.database.url());
                TestApplications cluster = TestApplications.withPreset(endpoint.url(), "processhub.lease-duration=1s",
                        "processhub.durability.checkpoint-delay=0s")) {
            start(cluster).client(Counters.CounterApi.class, "meter").add(1);
            endpoint.vanish();
            await().until(() -> output.getAll().contains("Quorum lost"));
            long begin = System.nanoTime();
            // Waiting for the arbiter alone would take this long.
            assertThat(CompletableFuture.runAsync(cluster::close, Thread.ofPlatform()::start))
                .succeedsWithin(LeaseSettings.DEFAULT.removalTimeout());
            Timings.report("Shutdown while the database hangs", Duration.ofNanos(System.nanoTime() - begin),
                    Duration.ofSeconds(8));
        }
    }

    private static ProcessHubTemplate start(TestApplications cluster) {
        ProcessHubTemplate hub = cluster.startHub(Counters.Worker.class,
                "processhub.durability.initialize-schema=always");
        await().until(() -> hub.quorum().held());
        hub.start(ChildSpec.of("meter", "meter", null)).join().orThrow();
        return hub;
    }

}
