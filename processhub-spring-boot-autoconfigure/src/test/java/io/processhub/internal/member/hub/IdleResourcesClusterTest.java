package io.processhub.internal.member.hub;

import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.StateWatch;
import io.processhub.support.Counters;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that what is paused, stopped or closed causes no needless work. */
@Tag("database")
@Tag("messages")
@Tag("watches")
@Tag("extended")
class IdleResourcesClusterTest {

    private static final AtomicInteger rings = new AtomicInteger();

    private static volatile Runnable onRead = () -> {
    };

    @AutoClose
    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url());

    private final ProcessHubTemplate hub = this.cluster.startHub(Application.class);

    @Test
    void inboxOfAPausedChildIsNotRead() {
        this.hub.startIfAbsent(ChildSpec.of("bell", "bell", null)).join();
        this.hub.pause("bell").join();
        this.cluster.jdbc().execute("set query_statistics true");
        this.hub.send(HubMessage.toChild(Bell.class, "bell", Bell::ring));
        await().until(() -> executions("select receiver, ready_at%") >= 2);
        assertThat(executions("%sender not in (select%")).isZero();
        this.hub.resume("bell").join();
        await().until(() -> rings.get() == 1);
        assertThat(executions("%sender not in (select%")).isPositive();
    }

    @Test
    void repeatedStopsLeaveOneThreadThatPollsForWatches(@TempDir Path directory) {
        for (int i = 0; i < 3; i++) {
            this.hub.stopHub().join();
        }
        await().untilAsserted(() -> {
            Path dump = directory.resolve("threads");
            Files.deleteIfExists(dump);
            ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                .dumpThreads(dump.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
            assertThat(Files.readAllLines(dump)).filteredOn((line) -> line.contains("processhub-watch-poller"))
                .hasSize(1);
        });
    }

    @Test
    void watchThatIsClosedWhileItsValueIsReadReceivesNothing() throws InterruptedException {
        this.hub.entity(Lamp.class, "a").switchOn();
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        Semaphore closed = new Semaphore(0);
        onRead = () -> {
            if (reader.complete(Thread.currentThread())) {
                closed.acquireUninterruptibly();
            }
        };
        AtomicInteger received = new AtomicInteger();
        try (StateWatch _ = this.hub.entities(Lamp.class, Light.class).watch("a", (_) -> received.incrementAndGet())) {
            await().until(reader::isDone);
        }
        closed.release();
        reader.join().join();
        assertThat(received).hasValue(0);
    }

    private long executions(String pattern) {
        return this.cluster.jdbc()
            .queryForObject(
                    "select coalesce(sum(execution_count), 0) from information_schema.query_statistics where sql_statement like ?",
                    Long.class, pattern);
    }

    interface Bell {

        void ring();

    }

    interface Lamp {

        void switchOn();

    }

    record Light(boolean on) {

        Light {
            onRead.run();
        }

    }

    @HubProcess("bell")
    static class BellChild implements Bell {

        @Override
        public void ring() {
            rings.incrementAndGet();
        }

    }

    @HubEntity("lamp")
    record LampEntity(State<Light> state) implements Lamp {

        @Override
        public void switchOn() {
            this.state.set(new Light(true));
        }

    }

    @Import({ BellChild.class, LampEntity.class })
    static class Application extends Counters.Worker {

    }

}
