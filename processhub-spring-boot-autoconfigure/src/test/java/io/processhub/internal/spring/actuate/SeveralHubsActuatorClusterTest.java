package io.processhub.internal.spring.actuate;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Children;
import io.processhub.support.PrometheusScrape;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the endpoint, health, info and meters of an application with several hubs. */
@Tag("actuator")
@Tag("configuration")
@Tag("extended")
class SeveralHubsActuatorClusterTest {

    @AutoClose
    private static WebMember member;

    @BeforeAll
    static void start() {
        member = WebMember.start(new TestApplications(), "processhub.cluster.join.mode=single",
                "processhub.hubs.prices.distribution.strategy=bounded-load",
                "processhub.hubs.games.distribution.strategy=load-balancer",
                "processhub.hubs.games.partition-tolerance.strategy=static-quorum",
                "processhub.hubs.games.partition-tolerance.static-quorum.quorum-size=2",
                "management.endpoint.processhub.access=unrestricted", "management.info.processhub.enabled=true");
    }

    @AfterEach
    void stopChildren() {
        hub("prices").children().forEach((row) -> hub("prices").stop(row.key().value()).join().orThrow());
    }

    private ProcessHubTemplate hub(String name) {
        return member.context().getBean(name, ProcessHubTemplate.class);
    }

    private void startTwo() {
        Children.start(hub("prices"), ChildSpec.of("a", "idle", new WebMember.Idle.Args("t", 1)),
                ChildSpec.of("b", "doomed", null));
    }

    @Test
    void endpointListsEachHubAndActsOnSelectedHub() {
        startTwo();
        assertThat(member.get("/processhub").list("hubs").map((hub) -> hub.path("id").stringValue()))
            .containsExactly("games", "prices");
        JsonNode prices = member.get("/processhub/prices").body();
        assertThat(prices.path("strategies").path("distribution").stringValue()).isEqualTo("bounded-load");
        assertThat(prices.path("children").intValue()).isEqualTo(2);
        JsonNode games = member.get("/processhub/games").body();
        assertThat(games.path("strategies").path("partition-tolerance").stringValue()).isEqualTo("static-quorum");
        assertThat(games.path("children").intValue()).isZero();
        assertThat(member.get("/processhub/prices/child?id=a").status()).isEqualTo(200);
        assertThat(member.get("/processhub/games/child?id=a").status()).isEqualTo(404);
        assertThat(member.get("/processhub/gamse").detail()).contains("[games, prices]", "did you mean 'games'?");
        assertThat(member.post("/processhub/prices/stop", "{\"id\": \"a\"}").status()).isEqualTo(200);
        assertThat(hub("prices").find("a")).isEmpty();
    }

    @Test
    void memberLoadIsShownOnlyForLoadBalancerStrategy() {
        assertThat(member.get("/processhub/games/members").list("members")).singleElement()
            .satisfies((row) -> assertThat(row.path("load").doubleValue()).isBetween(0.0, 1.0));
        assertThat(member.get("/processhub/prices/members").list("members")).singleElement()
            .satisfies((row) -> assertThat(row.path("load").isNumber()).isFalse());
    }

    @Test
    void healthHasAnEntryForEachHub() {
        await().untilAsserted(() -> {
            JsonNode hubs = member.get("/health/processHub").body().path("components");
            assertThat(hubs.path("prices").path("status").stringValue()).isEqualTo("UP");
            assertThat(hubs.path("games").path("status").stringValue()).isEqualTo("OUT_OF_SERVICE");
            assertThat(hubs.path("games").path("details").path("required").intValue()).isEqualTo(2);
        });
        hub("prices").stopHub().join();
        JsonNode prices = member.get("/health/processHub/prices").body();
        assertThat(prices.path("status").stringValue()).isEqualTo("OUT_OF_SERVICE");
        assertThat(prices.path("details").path("reason").stringValue()).contains("it was stopped");
        hub("prices").startHub().join();
        assertThat(member.get("/health/processHub/prices").body().path("status").stringValue()).isEqualTo("UP");
    }

    @Test
    void infoNamesEachHub() {
        JsonNode info = member.get("/info").body().path("processhub");
        assertThat(info.propertyNames()).containsExactlyInAnyOrder("prices", "games");
        assertThat(info.path("games").path("member").stringValue()).isEqualTo(hub("games").localMember().id().value());
    }

    private static double sumOrZero(String name, String... labels) {
        double sum = PrometheusScrape.of(member).sum(name, labels);
        return Double.isNaN(sum) ? 0 : sum;
    }

    @Test
    void metersAreTaggedByHubAndSurviveHubRestart() {
        double restarts = sumOrZero("processhub_child_restarts_total", "hub=\"prices\"");
        double starts = sumOrZero("processhub_child_start_seconds_count", "hub=\"prices\"", "type=\"idle\"");
        startTwo();
        await().untilAsserted(() -> {
            PrometheusScrape scrape = PrometheusScrape.of(member);
            assertThat(scrape.sum("processhub_registry_size", "hub=\"prices\"")).isEqualTo(2);
            assertThat(scrape.sum("processhub_registry_size", "hub=\"games\"")).isZero();
            assertThat(scrape.sum("processhub_members_required", "hub=\"games\"")).isEqualTo(2);
            assertThat(scrape.sum("processhub_child_restarts_total", "hub=\"prices\"")).isEqualTo(restarts + 1);
            assertThat(scrape.sum("processhub_child_restarts_total", "hub=\"games\"")).isZero();
            assertThat(scrape.sum("processhub_child_start_seconds_count", "hub=\"prices\"", "type=\"idle\""))
                .isEqualTo(starts + 1);
        });
        hub("prices").stopHub().join();
        hub("prices").startHub().join();
        await().untilAsserted(() -> {
            PrometheusScrape scrape = PrometheusScrape.of(member);
            assertThat(scrape.sum("processhub_registry_size", "hub=\"prices\"")).isEqualTo(2);
            assertThat(scrape.sum("processhub_children", "hub=\"prices\"", "type=\"idle\"", "state=\"running\""))
                .isEqualTo(1);
        });
    }

}
