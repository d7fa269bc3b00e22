package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Shows that entities run in ranges under every distribution strategy. */
@Tag("entities")
@Tag("extended")
class RangesUnderStrategiesClusterTest {

    private static final CallOptions PATIENT = CallOptions.defaults().withTimeout(Duration.ofMinutes(1));

    private static final Set<ChildKey> seenByTheCustomStrategy = ConcurrentHashMap.newKeySet();

    @ParameterizedTest
    @ValueSource(strings = "oldest")
    @ExtendWith(OutputCaptureExtension.class)
    void fewEntitiesWorkThroughAJoinAndAKill(String strategy, CapturedOutput output) {
        run(strategy, 50);
        assertThat(output).containsPattern("Children moved from .*, with \\d+ ranges of entities: 0 ");
    }

    @Tag("long")
    @Timeout(900)
    @ParameterizedTest
    @ValueSource(strings = { "consistent-hashing", "bounded-load", "guided", "load-balancer", "oldest" })
    void manyEntitiesWorkThroughAJoinAndAKill(String strategy) {
        run(strategy, 100_000);
    }

    private static void run(String strategy, int count) {
        List<String> notes = IntStream.range(0, count).mapToObj((i) -> "n" + i).toList();
        List<String> kept = IntStream.range(0, 30).mapToObj((i) -> strategy + count + "kept" + i).toList();
        List<String> deleted = IntStream.range(0, 30).mapToObj((i) -> strategy + count + "deleted" + i).toList();
        try (TestDatabase database = TestDatabase.postgres();
                ClusterTestKit cluster = TestApplications.kit(Notes.class, Custom.class)
                    .properties("spring.datasource.url=" + database.url(), "processhub.preset=database",
                            "processhub.durability.initialize-schema=always",
                            "processhub.distribution.strategy=" + strategy)
                    .start(2)) {
            ProcessHubTemplate hub = cluster.members().getFirst().hub();
            TestMember victim = cluster.members().getLast();
            assertThat(forEach(notes, (id) -> hub.entity(Notes.NoteApi.class, id, PATIENT).append(1))).containsOnly(1);
            List.of(kept, deleted)
                .forEach((ids) -> forEach(ids, (id) -> hub.entity(Notes.SubscriberApi.class, id, PATIENT).append(1)));
            TestMember joined = cluster.join();
            await().atMost(Duration.ofMinutes(5))
                .until(() -> kept.stream().anyMatch((id) -> joined.runs(subscriber(id)))
                        && cluster.members().stream().noneMatch((member) -> member.bean(LocalHub.class).isLocked()));
            assertThat(deleted).anyMatch((id) -> victim.runs(subscriber(id)));

            forEach(deleted,
                    (id) -> hub.deleteEntity(Notes.SubscriberApi.class, id, PATIENT).thenApply((_) -> 0).join());
            Map<String, Integer> activations = activationsOf(deleted);
            cluster.kill(victim);

            await().atMost(Duration.ofMinutes(5))
                .until(() -> kept.stream().allMatch((id) -> !cluster.running(subscriber(id)).isEmpty()));
            assertThat(forEach(notes, (id) -> hub.entity(Notes.NoteApi.class, id, PATIENT).length())).containsOnly(1);
            assertThat(activationsOf(deleted)).isEqualTo(activations);
            joined.bean(LocalHub.class)
                .ownership()
                .registry()
                .forEach((row) -> assertThat(row.key()).matches(EntityRanges::isRange));
            assertThat(seenByTheCustomStrategy).isEmpty();
        }
        finally {
            Notes.activations.keySet().removeIf((key) -> key.startsWith(EntityKeys.prefixOf("note") + "n"));
        }
    }

    private static Set<Integer> forEach(List<String> ids, Function<String, Integer> call) {
        return ids.stream().gather(Gatherers.mapConcurrent(256, call)).collect(Collectors.toSet());
    }

    private static String subscriber(String id) {
        return EntityKeys.of("subscriber", id).value();
    }

    private static Map<String, Integer> activationsOf(List<String> ids) {
        return ids.stream().collect(Collectors.toMap((id) -> id, (id) -> Notes.activations.get(subscriber(id))));
    }

    @Configuration(proxyBeanMethods = false)
    static class Custom {

        @Bean
        DistributionStrategy oldest() {
            return (specs, members, _) -> {
                specs.forEach((spec) -> seenByTheCustomStrategy.add(spec.key()));
                return specs.stream()
                    .collect(Collectors.toMap(ChildSpec::key, (_) -> members.stream().limit(1).toList()));
            };
        }

    }

}
