package io.processhub.internal.core.quorum;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildCallException;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.HubProcess;
import io.processhub.NoQuorumException;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Tests that {@link NoQuorumException#isCauseOf} recognizes a lost quorum, whichever
 * exception reports it.
 */
@Tag("quorum")
@Tag("calls")
@Tag("extended")
class LostQuorumClusterTest {

    @Test
    void aWaitingCallAndANewCallKeepTheirExceptionsAndAreBothRecognized() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .properties("processhub.partition-tolerance.strategy=majority-quorum",
                    "processhub.partition-tolerance.majority-quorum.initial-cluster-size=2",
                    "processhub.lease-duration=1s", "processhub.restart.backoff.initial=1h",
                    "processhub.restart.backoff.max=1h")
            .start(2)) {
            ProcessHubTemplate hub = cluster.hub();
            await().until(() -> hub.quorum().held());
            hub.start(ChildSpec.of("down", "failing", null)).join().orThrow();
            if (hub.find("down").orElseThrow().claimOf(hub.localMember().id()) == null) {
                hub.move("down", hub.localMember().id()).join();
            }
            await().until(() -> hub.find("down")
                .flatMap((row) -> row.active())
                .filter((claim) -> claim.state() == Claim.State.RESTARTING)
                .isPresent());
            assertThatThrownBy(() -> hub.ask("down", "ping", String.class, Duration.ofMillis(50)).join())
                .matches((failure) -> !NoQuorumException.isCauseOf(failure));

            await()
                .until(() -> HazelcastBackups.areComplete(cluster.members().getLast().bean(HazelcastInstance.class)));
            CompletableFuture<String> waiting = hub.ask("down", "ping", String.class, Duration.ofSeconds(5));
            cluster.kill(cluster.members().getLast());

            assertThatThrownBy(waiting::join).hasCauseInstanceOf(ChildCallException.class)
                .matches(NoQuorumException::isCauseOf);
            await().untilAsserted(
                    () -> assertThatThrownBy(() -> hub.ask("down", "ping", String.class, Duration.ofMillis(50)))
                        .isInstanceOf(NoQuorumException.class)
                        .matches(NoQuorumException::isCauseOf));
        }
    }

    @Test
    void theResultsOfStartsStopsAndUpdatesAreRecognized() {
        List<ChildError> lost = List.of(new ChildError.NoQuorum(ChildKey.of("a"), 1, 2));
        List<ChildError> other = List.of(new ChildError.NotFound(ChildKey.of("a")));

        assertThatThrownBy(new StartResult(Map.of(), lost, false)::orThrow).matches(NoQuorumException::isCauseOf);
        assertThatThrownBy(new StopResult(Map.of(), lost)::orThrow).matches(NoQuorumException::isCauseOf);
        assertThatThrownBy(new UpdateResult(List.of(), lost)::orThrow).matches(NoQuorumException::isCauseOf);
        assertThatThrownBy(new StopResult(Map.of(), other)::orThrow)
            .matches((failure) -> !NoQuorumException.isCauseOf(failure));
        assertThat(NoQuorumException.isCauseOf(null)).isFalse();
    }

    @PlainApplication
    static class Application {

        @Bean
        @HubProcess("failing")
        ChildProcess<Void> failing() {
            return (_) -> {
                throw new IllegalStateException("down");
            };
        }

    }

}
