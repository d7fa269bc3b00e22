package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.support.time.Time;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.Timings;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Every member names the busiest entity of the hub, among many active ones. */
@Tag("actuator")
@Tag("entities")
@Tag("extended")
@Tag("scaled")
class BusiestChildrenClusterTest {

    private static final String BUSIEST = "/processhub/default/busiest";

    private static final String HOT = "@entity/tenant/hot";

    private static final CountDownLatch release = new CountDownLatch(1);

    @AutoClose
    private final TestApplications cluster = new TestApplications();

    @Test
    void busyEntityIsListedFirstUntilItEnds() {
        List<WebMember> members = IntStream.range(0, 3)
            .mapToObj((_) -> WebMember.startWith(Beans.class, this.cluster))
            .toList();
        ProcessHubTemplate hub = members.getFirst().hub();
        await().until(() -> members.stream().allMatch((member) -> member.hub().members().size() == 3));
        for (int batch = 0; batch < LongRun.size(3, 100); batch++) {
            IntStream.range(100 * batch, 100 * batch + 100)
                .mapToObj((i) -> hub.entity(Api.class, "t" + i).touch())
                .toList()
                .forEach(CompletableFuture::join);
        }

        long begin = Time.nanos();
        List<CompletableFuture<Void>> calls = IntStream.range(0, 5)
            .mapToObj((_) -> hub.entity(Api.class, "hot", CallOptions.defaults().withTimeout(TestApplications.LONG))
                .work())
            .toList();
        try {
            for (WebMember member : members) {
                await().untilAsserted(() -> {
                    List<JsonNode> rows = member.get(BUSIEST).list("busiest").toList();
                    assertThat(rows).hasSize(10);
                    assertThat(rows.getFirst().path("id").asString()).isEqualTo(HOT);
                    assertThat(rows.getFirst().path("queued").asInt()).isEqualTo(4);
                    assertThat(rows.getFirst().path("timeShare").asDouble()).isPositive().isLessThanOrEqualTo(1);
                });
            }
            Timings.report("Every member lists the busy entity first", Time.since(begin), Duration.ofSeconds(15));
        }
        finally {
            release.countDown();
        }
        calls.forEach(CompletableFuture::join);

        IntStream.range(0, 200).forEach((_) -> hub.entity(Api.class, "quick").touch().join());
        for (WebMember member : members) {
            assertThat(member.get(BUSIEST).list("mostCalled")).hasSize(10)
                .first()
                .extracting((row) -> row.path("id").asString())
                .isEqualTo("@entity/tenant/quick");
        }

        for (WebMember member : members) {
            assertThat(members.getFirst().get(BUSIEST + "?member=" + member.encodedId()).list("busiest")).hasSize(10)
                .allMatch((row) -> row.path("member").asString().equals(member.id()));
        }
        assertThat(members.getFirst().get(BUSIEST + "?member=unknown").status()).isEqualTo(400);

        hub.stop(HOT).join().orThrow();
        await().untilAsserted(() -> assertThat(members.getLast().get(BUSIEST).text()).doesNotContain(HOT));
    }

    interface Api {

        CompletableFuture<Void> touch();

        CompletableFuture<Void> work();

    }

    @HubEntity("tenant")
    static class Tenant implements Api {

        @Override
        public CompletableFuture<Void> touch() {
            return CompletableFuture.allOf();
        }

        @Override
        public CompletableFuture<Void> work() {
            await().until(() -> release.getCount() == 0);
            return CompletableFuture.allOf();
        }

    }

    @Import(Tenant.class)
    static class Beans {

    }

}
