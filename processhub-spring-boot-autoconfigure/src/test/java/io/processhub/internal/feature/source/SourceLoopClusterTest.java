package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Hub;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.support.time.Time;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the loop for configured children on a real hub. It polls only when woken. */
@Tag("sources")
class SourceLoopClusterTest {

    private final AtomicInteger polls = new AtomicInteger();

    @Test
    void retypedChildStaysStoppedAfterManualStop() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .properties("spring.main.web-application-type=none")
            .start(1)) {
            ProcessHubTemplate hub = cluster.hub();
            hub.start(ChildSpec.of("listed", "reader", null).metadata(ChildSource.METADATA, ChildSources.CONFIGURATION))
                .join()
                .orThrow();
            SourceLoop loop = listing(ChildSpec.of("listed", "writer", null), cluster.members().getFirst().context());
            try {
                await().until(() -> hub.find("listed").filter((row) -> row.spec().type().equals("writer")).isPresent());
                cluster.awaitRunning("listed");
                hub.stop("listed").join().orThrow();
                // The first poll has been applied by the time the second begins.
                poll(loop);
                poll(loop);
                assertThat(hub.find("listed")).isEmpty();
            }
            finally {
                loop.end();
            }
        }
    }

    @Test
    void childThatIsStoppedWhileItsTypeChangesStaysStopped() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).start(1)) {
            ProcessHubTemplate hub = cluster.hub();
            hub.start(ChildSpec.of("listed", "reader", null).metadata(ChildSource.METADATA, ChildSources.CONFIGURATION))
                .join()
                .orThrow();
            PollPermission stopsFirst = new PollPermission() {

                @Override
                public boolean isHeld() {
                    return true;
                }

                @Override
                public boolean starts() {
                    return false;
                }

                @Override
                public boolean mayChange(ChildRecord row) {
                    hub.stop("listed").join().orThrow();
                    return true;
                }

            };
            SourceLoop loop = listing(ChildSpec.of("listed", "writer", null), cluster.members().getFirst().context(),
                    stopsFirst);
            try {
                await().until(() -> this.polls.get() >= 2);
                poll(loop);
                assertThat(hub.find("listed")).isEmpty();
            }
            finally {
                loop.end();
            }
        }
    }

    @Tag("extended")
    @Test
    void unlistedChildIsPausedOnlyAfterItsMemberHasShutDownAndStoppedLater() {
        TestClock clock = new TestClock();
        String[] listed = { "processhub.children[0].id=listed", "processhub.children[0].type=reader" };
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .clock(clock)
            .properties("processhub.sources.interval=200ms", "processhub.partition-tolerance.strategy=divergence")) {
            ProcessHubTemplate hub = cluster.join().hub();
            TestMember only = cluster.join(listed);
            await().until(() -> hub.find("listed").isPresent());

            cluster.kill(only);
            await().until(() -> hub.members().size() == 1);
            await().during(Duration.ofSeconds(2)).until(() -> !hub.find("listed").orElseThrow().isPaused());

            cluster.leave(cluster.join(listed));
            await().until(() -> hub.find("listed").orElseThrow().isPaused());

            TestMember rolledBack = cluster.join(listed);
            cluster.awaitRunning("listed");
            cluster.leave(rolledBack);
            await().until(() -> hub.find("listed").orElseThrow().isPaused());

            clock.advance(Duration.ofDays(7).plusMinutes(1));
            await().until(() -> hub.find("listed").isEmpty());
        }
    }

    private SourceLoop listing(ChildSpec spec, ApplicationContext context) {
        return listing(spec, context, new PollerElection(context.getBean(Hub.class)).ofConfiguration(false));
    }

    private SourceLoop listing(ChildSpec spec, ApplicationContext context, PollPermission permission) {
        Hub hub = context.getBean(Hub.class);
        ChildSource source = () -> {
            this.polls.incrementAndGet();
            return Stream.of(spec);
        };
        return new SourceLoop(ChildSources.CONFIGURATION, source, () -> true, permission, hub,
                context.getBean(ProcessHubTemplate.class), context.getBean(ChildTypes.class),
                new SourceSettings(Duration.ofDays(1), 1, false, Duration.ofDays(1), Duration.ZERO, Time.WALL),
                (event) -> {
                }, new ChildSources.Coordinator() {

                    @Override
                    public void post(CoordinatorInput input) {
                    }

                    @Override
                    public boolean isProven() {
                        return true;
                    }

                    @Override
                    public Set<String> doubtedSources() {
                        return Set.of();
                    }

                });
    }

    private void poll(SourceLoop loop) {
        int before = this.polls.get();
        loop.wake();
        await().until(() -> this.polls.get() > before);
    }

    @PlainApplication
    static class Application {

        @Bean
        @HubProcess("reader")
        ChildProcess<Void> reader() {
            return (child) -> child.sleep(Duration.ofDays(1));
        }

        @Bean
        @HubProcess("writer")
        ChildProcess<Void> writer() {
            return (child) -> child.sleep(Duration.ofDays(1));
        }

    }

}
