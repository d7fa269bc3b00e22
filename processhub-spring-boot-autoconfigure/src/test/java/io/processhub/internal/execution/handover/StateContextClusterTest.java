package io.processhub.internal.execution.handover;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.StateSerializer;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.support.TestApplications;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests complete applications with stateful children. */
@Tag("state")
@Tag("handover")
@Tag("configuration")
class StateContextClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    private static JournalApi start(ProcessHubTemplate hub) {
        hub.start(ChildSpec.of("journal", Journal.class)).join().orThrow();
        return hub.client(JournalApi.class, "journal");
    }

    @Test
    void stateWithTimeValuesIsHandedOverAtShutdown() {
        String[] hot = { "processhub.migration.strategy=hot-swap", "processhub.migration.hot-swap.handover=true" };
        ConfigurableApplicationContext first = this.applications.start(Application.class, hot);
        ProcessHubTemplate one = first.getBean(ProcessHubTemplate.class);
        JournalApi journal = start(one);
        Page page = journal.write("first", Instant.parse("2026-11-23T10:15:30.123456789Z"));
        ProcessHubTemplate other = this.applications.startHub(Application.class, hot);
        await().until(() -> one.members().size() == 2 && other.members().size() == 2);
        first.close();
        assertThat(other.client(JournalApi.class, "journal").pages()).containsExactly(page);
    }

    @Test
    void theApplicationsOwnSerializerIsUsed() {
        ConfigurableApplicationContext application = this.applications.start(OwnSerializer.class);
        JournalApi journal = start(application.getBean(ProcessHubTemplate.class));
        Page page = journal.write("first", Instant.EPOCH);
        OwnSerializer own = application.getBean(OwnSerializer.class);
        await().until(() -> own.written.get() == 1);
        assertThat(own.read).as("the first checkpoint is verified by deserializing it").hasValue(1);
        journal.fail();
        await().until(() -> own.read.get() == 2);
        assertThat(journal.pages()).containsExactly(page);
    }

    @Test
    void theSizeOfAStateIsLimitedByASetting() {
        ProcessHubTemplate hub = this.applications.startHub(Application.class, "processhub.max-state-size=2KB");
        JournalApi journal = start(hub);
        journal.write("x".repeat(1_500), Instant.EPOCH);
        assertThatExceptionOfType(RuntimeException.class)
            .isThrownBy(() -> journal.write("x".repeat(1_500), Instant.EPOCH))
            .withMessageContaining("state of child 'journal': ")
            .withMessageContaining("(expected: at most 2048, which is processhub.max-state-size)");

        hub.start(ChildSpec.of("large", Oversized.class)
            .restart(new RestartPolicy(RestartPolicy.Mode.TEMPORARY, 3, Duration.ofHours(1), Oversized.BACKOFF)))
            .join()
            .orThrow();
        await().untilAsserted(
                () -> assertThat(hub.find("large").flatMap(ChildRecord::active)).hasValueSatisfying((claim) -> {
                    assertThat(claim.state()).isEqualTo(Claim.State.FAILED);
                    assertThat(String.valueOf(claim.problem())).contains("parked after 3 restarts", "max-state-size");
                }));
        assertThat(Oversized.starts).as("a rejected save of run is a failure").hasSize(4);
        assertThat(Duration.ofNanos(Oversized.starts.getLast() - Oversized.starts.getFirst()))
            .isGreaterThanOrEqualTo(Duration.ofMillis(50 + 100 + 200));
    }

    @Test
    void childrenWithoutStateHaveNoEntry() {
        ConfigurableApplicationContext application = this.applications.start(Application.class);
        ProcessHubTemplate hub = application.getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", Ticker.class, new Ticker.Args(Duration.ofHours(1), 0))).join().orThrow();
        HazelcastInstance hazelcast = application.getBean("processHubHazelcastInstance", HazelcastInstance.class);
        start(hub).write("first", Instant.EPOCH);
        await().untilAsserted(
                () -> assertThat(hazelcast.getMap("processhub.default.states").keySet()).extracting(Object::toString)
                    .containsExactly("journal"));
    }

    private final ApplicationContextRunner runner = TestApplications.runner();

    @Test
    void theSettingsAreBound() {
        this.runner.run((context) -> {
            StateSettings keeping = context.getBean(StateSettings.class);
            assertThat(keeping.maxStateSize()).isEqualTo(1 << 20);
            assertThat(keeping.handover()).isEqualTo(HandoverSettings.DEFAULT);
        });
        this.runner
            .withPropertyValues("processhub.max-state-size=5MB",
                    "processhub.migration.hot-swap.handover-data-wait=700ms",
                    "processhub.migration.hot-swap.on-handover-failure=move-without-state")
            .run((context) -> {
                StateSettings keeping = context.getBean(StateSettings.class);
                assertThat(keeping.maxStateSize()).isEqualTo(5 << 20);
                assertThat(keeping.handover()).isEqualTo(
                        new HandoverSettings(Duration.ofMillis(700), HandoverSettings.OnFailure.MOVE_WITHOUT_STATE));
            });
    }

    @PlainApplication
    @Import({ Journal.class, Oversized.class, Ticker.class })
    static class Application {

    }

    @PlainApplication
    @Import(Journal.class)
    static class OwnSerializer {

        final AtomicInteger written = new AtomicInteger();

        final AtomicInteger read = new AtomicInteger();

        @Bean
        StateSerializer lines() {
            return new StateSerializer() {

                @Override
                public byte[] serialize(Object state) {
                    OwnSerializer.this.written.incrementAndGet();
                    Page page = ((State) state).pages().getFirst();
                    return (page.text() + "\n" + page.time()).getBytes(StandardCharsets.UTF_8);
                }

                @Override
                public Object deserialize(byte[] bytes, Type type) {
                    assertThat(type).isEqualTo(State.class);
                    String[] lines = new String(bytes, StandardCharsets.UTF_8).split("\n", -1);
                    OwnSerializer.this.read.incrementAndGet();
                    return new State(List.of(new Page(lines[0], Instant.parse(lines[1]))), Map.of());
                }

            };
        }

    }

    record Page(String text, Instant time) {
    }

    record State(List<Page> pages, Map<String, Duration> remarks) {
    }

    interface JournalApi {

        Page write(String text, Instant time);

        List<Page> pages();

        void fail();

    }

    @HubProcess("oversized")
    static class Oversized implements ChildProcess<Void>, Handover<String> {

        static final RestartPolicy.Backoff BACKOFF = new RestartPolicy.Backoff(Duration.ofMillis(50), 2,
                Duration.ofSeconds(1), 0);

        static final List<Long> starts = new CopyOnWriteArrayList<>();

        @Override
        public void run(ChildContext<Void> child) {
            starts.add(System.nanoTime());
            child.saveAndWait(exportState());
        }

        @Override
        public String exportState() {
            return "x".repeat(3_000);
        }

        @Override
        public void importState(String state) {
        }

    }

    /** Saves a checkpoint after each page. */
    @HubProcess("journal")
    static class Journal implements ChildProcess<Void>, Handover<State>, JournalApi {

        private final List<Page> pages = new ArrayList<>();

        private final CompletableFuture<ChildContext<Void>> child = new CompletableFuture<>();

        private final CompletableFuture<Thread> thread = new CompletableFuture<>();

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            this.thread.complete(Thread.currentThread());
            this.child.complete(child);
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public synchronized Page write(String text, Instant time) {
            Page page = new Page(text, time);
            this.pages.add(page);
            this.child.join().checkpoint(exportState());
            return page;
        }

        @Override
        public synchronized List<Page> pages() {
            return List.copyOf(this.pages);
        }

        @Override
        public void fail() {
            this.thread.join().interrupt();
        }

        @Override
        public synchronized State exportState() {
            return new State(List.copyOf(this.pages), Map.of("age", Duration.ofMillis(1_500)));
        }

        @Override
        public synchronized void importState(State state) {
            assertThat(state.remarks().values()).allMatch(Duration.ofMillis(1_500)::equals);
            this.pages.addAll(state.pages());
        }

    }

}
