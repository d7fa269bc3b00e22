package io.processhub.sample;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.processhub.sample.UptimeMonitor.Args;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.core.env.StandardEnvironment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a monitor without an application context or a cluster. */
@Tag("project")
@Tag("test-kits")
class UptimeMonitorTest {

    private static final SampleProperties PROPERTIES = new SampleProperties(false, Duration.ofSeconds(10),
            Duration.ofSeconds(2), Duration.ofSeconds(5), 10, null, true);

    private final Target target;

    private final HttpClient client = HttpClient.newHttpClient();

    private final CallLimit limit = new CallLimit(PROPERTIES);

    UptimeMonitorTest() throws IOException {
        this.target = new Target();
    }

    @AfterEach
    void close() {
        this.client.shutdownNow();
        this.target.close();
    }

    private UptimeMonitor bean() {
        Probe probe = new Probe(this.client, this.limit, new StandardEnvironment(), PROPERTIES);
        ResultRecorder recorder = new ResultRecorder(
                new StaticListableBeanFactory().getBeanProvider(FencedResults.class), null);
        return new UptimeMonitor(probe, recorder, PROPERTIES);
    }

    private ChildTestKit monitor(UptimeMonitor bean) {
        return ChildTestKit.of(bean, new Args(this.target.url("/"), Args.MIN_INTERVAL));
    }

    private int calls() {
        return this.target.calls().byChild().values().stream().mapToInt(List::size).sum();
    }

    @Test
    void callsRepeatedlyAndHandsOverResults() {
        ChildTestKit first = monitor(bean()).start();
        await().until(() -> calls() > 2);
        first.move();
        History known = (History) first.states().getLast();
        // The monitor may have stopped before the last response arrived.
        assertThat(known.calls()).isBetween(calls() - 1L, (long) calls()).isEqualTo(known.up());
        assertThat(known.results()).hasSize((int) Math.min(known.calls(), History.MAX_RESULTS));
        try (ChildTestKit second = monitor(bean()).state(known).start()) {
            await().until(() -> !second.states().isEmpty());
            History later = (History) second.states().getLast();
            assertThat(later.calls()).isGreaterThan(known.calls());
            assertThat(later.results()).containsSequence(known.results().getFirst(), known.results().get(1));
        }
    }

    @Test
    void waitsWhileCallLimitIsReached() {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        this.limit.bindTo(meters);
        CompletableFuture<Void> answers = new CompletableFuture<>();
        for (int i = 0; i < PROPERTIES.callsAtOnce(); i++) {
            this.limit.submit((turn) -> answers.join());
        }
        try (ChildTestKit _ = monitor(bean()).start()) {
            await().until(() -> meters.get("sample.calls.waiting").gauge().value() > 0);
            assertThat(calls()).isZero();
            answers.complete(null);
            await().until(() -> calls() > 1);
        }
    }

    /** After a rejected move, the hub runs the same bean again. */
    @Test
    void resumesCallingWhenSameBeanRunsAgain() {
        UptimeMonitor bean = bean();
        try (ChildTestKit _ = monitor(bean).start()) {
            await().until(() -> calls() > 0);
        }
        int before = calls();
        try (ChildTestKit _ = monitor(bean).start()) {
            await().until(() -> calls() > before + 1);
        }
    }

}
