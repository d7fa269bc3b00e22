package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.Hazelcast;
import io.processhub.ChildError;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubNotRunningException;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.RestartPolicy;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.support.TestApplications;
import io.processhub.support.Ticker;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests complete applications that use the starter, on loopback. */
@Tag("supervision")
@Tag("events")
@Tag("sources")
@ExtendWith(OutputCaptureExtension.class)
class HubContextClusterTest {

    private static final Ticker.Args ARGS = new Ticker.Args(Duration.ofHours(1), 0);

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Test
    void aChildIsStartedFoundAndStopped(CapturedOutput output) {
        ProcessHubTemplate hub = application().getBean(ProcessHubTemplate.class);
        StartResult started = hub.start(ChildSpec.of("a", Ticker.class, ARGS).tag("x")).join().orThrow();
        assertThat(started.ids()).containsExactly("a");
        assertThat(hub.find("a").flatMap(ChildRecord::active)).map(Claim::member).contains(hub.localMember().id());
        assertThat(hub.withTag("x")).hasSize(1);
        StopResult stopped = hub.stop("a").join().orThrow();
        assertThat(stopped.ids()).containsExactly("a");
        assertThat(hub.find("a")).isEmpty();
        assertThat(output).contains("Hub 'default' runs on 127.0.0.1:" + this.applications.cluster.port()
                + " in cluster '" + this.applications.cluster.name() + "', members [127.0.0.1:"
                + this.applications.cluster.port()
                + "], strategies [consistent-hashing, singularity, cold-swap, pubsub, divergence]. No quorum is needed;"
                + " failover takes about 0.5 s if a member is killed, 6 s if it is disconnected.");
    }

    @Test
    void aHubEndsWithItsApplication() {
        ConfigurableApplicationContext application = application();
        ProcessHubTemplate hub = application.getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", Ticker.class, ARGS)).join().orThrow();
        application.close();
        assertThat(hub.isAlive()).isFalse();
        assertThatExceptionOfType(HubNotRunningException.class).isThrownBy(() -> hub.stop("a"));
        assertThat(Hazelcast.getAllHazelcastInstances())
            .noneMatch((instance) -> instance.getConfig().getClusterName().equals(this.applications.cluster.name()));
    }

    @Test
    void invalidChildFailsWithoutAffectingRestOfBatch() {
        ProcessHubTemplate hub = application().getBean(ProcessHubTemplate.class);
        StartResult result = hub.startAll(List.of(ChildSpec.of("good", Ticker.class, ARGS),
                ChildSpec.of("lost", "tikker", null), ChildSpec.of("odd", "ticker", new Object[0])))
            .join();
        assertThat(result.ids()).containsExactly("good");
        assertThat(result.rolledBack()).isFalse();
        assertThat(result.errors()).extracting(ChildError::message)
            .containsExactlyInAnyOrder("child 'lost' has the unknown type 'tikker' (known: doomed, ticker)",
                    "invalid arguments for child 'odd': [] (expected: an object with interval, count)");
    }

    @Test
    void configuredChildrenAreStarted() {
        Stream<String> one = Stream.of("processhub.children[0].id=EUR/USD", "processhub.children[0].type=ticker",
                "processhub.children[0].args.interval=250ms", "processhub.children[0].args.count=3",
                "processhub.children[0].tags=fx,spot", "processhub.children[0].metadata.tenant=acme",
                "processhub.children[0].restart=transient", "processhub.children[0].shutdown=2s");
        Stream<String> nine = IntStream.range(1, 10)
            .mapToObj((i) -> "processhub.children[" + i + "].")
            .flatMap((child) -> Stream.of(child + "id=" + child, child + "type=ticker", child + "args.interval=1h"));
        ProcessHubTemplate hub = application(Stream.concat(one, nine).toArray(String[]::new))
            .getBean(ProcessHubTemplate.class);
        await().until(() -> hub.children().size() == 10);
        ChildSpec spec = hub.find("EUR/USD").orElseThrow().spec();
        assertThat(spec.args()).hasToString("{\"interval\":\"PT0.25S\",\"count\":3}");
        assertThat(spec.tags()).containsExactly("fx", "spot");
        assertThat(spec.metadata()).containsEntry("tenant", "acme");
        assertThat(spec.shutdown()).isEqualTo(Duration.ofSeconds(2));
        assertThat(spec.restart()).isNotNull().hasFieldOrPropertyWithValue("mode", RestartPolicy.Mode.TRANSIENT);
    }

    @Test
    void secondMemberWithSameConfiguredChildrenStartsNoDuplicates(CapturedOutput output) {
        String[] children = { "processhub.children[0].id=a", "processhub.children[0].type=ticker",
                "processhub.children[0].args.interval=1h" };
        ProcessHubTemplate one = application(children).getBean(ProcessHubTemplate.class);
        await().until(() -> one.find("a").isPresent());
        application(children);
        await().untilAsserted(() -> assertThat(output).contains("processhub.children: 0 started, 1 already existed"));
        assertThat(output).doesNotContain("ERROR");
    }

    @Test
    void eventsReachListenersThoughOneOfThemThrows() {
        ConfigurableApplicationContext application = application("processhub.restart.max-restarts=0");
        ProcessHubTemplate hub = application.getBean(ProcessHubTemplate.class);
        hub.start(ChildSpec.of("a", WebMember.AlwaysFailing.class)).join().orThrow();
        Events events = application.getBean(Events.class);
        await().until(() -> events.received.stream().anyMatch(ProcessHubEvent.ChildParked.class::isInstance));
        assertThat(hub.isAlive()).isTrue();
    }

    private ConfigurableApplicationContext application(String... properties) {
        return this.applications.start(Application.class, properties);
    }

    @PlainApplication
    @Import({ Ticker.class, WebMember.AlwaysFailing.class, Events.class })
    static class Application {

    }

    static class Events {

        final BlockingQueue<ProcessHubEvent> received = new LinkedBlockingQueue<>();

        @EventListener
        void on(ProcessHubEvent event) {
            this.received.add(event);
            if (event instanceof ProcessHubEvent.MemberJoined) {
                throw new IllegalStateException("listener that throws");
            }
        }

    }

}
