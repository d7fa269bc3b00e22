package io.processhub.synchronization;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.support.TestApplications;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests applications that select the gossip strategy by name. */
class GossipContextClusterTest {

    @AutoClose
    private final TestApplications applications = new TestApplications();

    @Test
    void fourApplicationsFindEachOthersChildren() {
        List<ProcessHubTemplate> hubs = this.applications.startAll(4, Application.class,
                "processhub.synchronization.strategy=gossip", "processhub.synchronization.gossip.recipients=1",
                "processhub.synchronization.gossip.sync-interval=5s");
        Ticker.Args args = new Ticker.Args(Duration.ofHours(1), 0);
        List<ChildSpec> specs = IntStream.range(0, 100)
            .mapToObj((i) -> ChildSpec.of("child-" + i, Ticker.class, args))
            .toList();
        hubs.getFirst().startAll(specs).join().orThrow();
        await().untilAsserted(() -> assertThat(hubs).allSatisfy((hub) -> {
            assertThat(hub.children()).hasSize(100).isEqualTo(hubs.getFirst().children());
            assertThat(holders(hub)).hasSize(4);
            assertThat(hub.children(Scope.LOCAL)).isNotEmpty();
        }));
        hubs.getLast().stopAll(specs.stream().map((spec) -> spec.key().value()).toList()).join().orThrow();
        await().until(() -> hubs.stream().allMatch((hub) -> hub.children().isEmpty()));
    }

    private static Set<MemberId> holders(ProcessHubTemplate hub) {
        return hub.children()
            .stream()
            .flatMap((row) -> row.claims().stream())
            .map(Claim::member)
            .collect(Collectors.toSet());
    }

    @PlainApplication
    @Import(Ticker.class)
    static class Application {

    }

}
