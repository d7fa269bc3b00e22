package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.ChildStartException;
import io.processhub.HubProcess;
import io.processhub.ProcessHubOperations;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Counters;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** An entity controls a long job, although a delivery of its messages may be repeated. */
@Tag("messages")
class JobControlClusterTest {

    private static final Queue<String> events = new ConcurrentLinkedQueue<>();

    @Test
    @Tag("variation")
    void aRepeatedStartOrStopChangesNothing() {
        try (TestApplications cluster = TestApplications.withPreset(H2Databases.url())) {
            ProcessHubTemplate hub = cluster.startHub(Application.class);

            hub.send(Export.class, "7", Export::begin);
            hub.send(Export.class, "7", Export::begin);
            await().untilAsserted(
                    () -> assertThat(events).containsExactlyInAnyOrder("started true", "started false", "running"));
            events.clear();
            hub.send(Export.class, "7", Export::cancel);
            hub.send(Export.class, "7", Export::cancel);

            await().untilAsserted(() -> assertThat(events).containsExactly("ended", "stopped true", "stopped false"));
            assertThatThrownBy(() -> hub.startIfAbsent(ChildSpec.of("other", "unknown", null)).join())
                .hasCauseInstanceOf(ChildStartException.class);
        }
    }

    public interface Export {

        void begin();

        void cancel();

    }

    @HubProcess(value = "export", idleTimeout = "10m")
    record ExportEntity(ProcessHubOperations hub) implements Export {

        @Override
        public void begin() {
            events.add("started " + this.hub.startIfAbsent(ChildSpec.of("export-7", "export-job", null)).join());
        }

        @Override
        public void cancel() {
            events.add("stopped " + this.hub.stopIfPresent("export-7").join());
        }

    }

    @HubProcess("export-job")
    static class ExportJob implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            events.add("running");
            try {
                while (child.isActive()) {
                    child.sleep(Duration.ofMinutes(1));
                }
            }
            finally {
                events.add("ended");
            }
        }

    }

    @Import({ ExportEntity.class, ExportJob.class })
    static class Application extends Counters.Worker {

    }

}
