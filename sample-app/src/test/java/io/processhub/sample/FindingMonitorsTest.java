package io.processhub.sample;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import static io.processhub.sample.ProblemAssertions.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("project")
@Tag("supervision")
@Tag("variation")
class FindingMonitorsTest extends OneMemberTest {

    FindingMonitorsTest() throws IOException {
    }

    @Test
    void listShowsRegistryData() {
        this.api.postJson(json("a", "1s").replace("}", ",\"tags\":[\"x\",\"y\"]}"));
        JsonNode row = this.api.get("/monitors").list("monitors").findFirst().orElseThrow();
        assertThat(row.path("id").asString()).isEqualTo("a");
        assertThat(row.path("url").asString()).isEqualTo(this.target.url("/"));
        assertThat(row.path("member").asString()).isEqualTo(member().path("id").asString());
        assertThat(row.path("epoch").asLong()).isPositive();
        assertThat(row.path("incarnation").asInt()).isEqualTo(1);
        assertThat(row.path("error").isNull()).isTrue();
        assertThat(row.path("tags")).extracting(JsonNode::asString).containsExactly("x", "y");
        await().untilAsserted(() -> assertThat(this.api.get("/monitors/a").body().at("/monitor/state").asString())
            .isEqualTo("RUNNING"));
    }

    @Test
    void listContinuesAfterPreviousPage() {
        this.api.postJson(many(5));
        Api.Response first = this.api.get("/monitors?limit=2");
        assertThat(idsOf(first)).containsExactly("m1", "m2");
        assertThat(first.body().path("next").asString()).isEqualTo("m2");
        Api.Response last = this.api.get("/monitors?limit=3&after=m2");
        assertThat(idsOf(last)).containsExactly("m3", "m4", "m5");
        assertThat(last.body().path("next").isNull()).isTrue();
    }

    @Test
    void listByTagIsPaginated() {
        this.api.postJson(json("other", "1s"));
        this.api.postJson(many(3).replace("}", ",\"tags\":[\"odd\"]}"));
        assertThat(idsOf(this.api.get("/monitors?tag=odd&limit=2"))).containsExactly("m1", "m2");
        assertThat(idsOf(this.api.get("/monitors?tag=odd&limit=2&after=m2"))).containsExactly("m3");
        assertThat(idsOf(this.api.get("/monitors?tag=unknown"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({ "limit=0,limit: 0 (expected: from 1 to 1000)", "limit=1001,limit: 1001", "limit=x,Failed to convert" })
    void limitsOutOfRangeAreRejected(String query, String detail) {
        problem(this.api.get("/monitors?" + query), 400, detail);
    }

    @Test
    void reportListsResultsNewestFirst() {
        this.api.postJson(json("a", "100ms"));
        await().until(() -> this.api.get("/monitors/a").list("results").count() > 2);
        JsonNode report = this.api.get("/monitors/a").body();
        assertThat(report.path("uptime").asDouble()).isEqualTo(1);
        assertThat(report.path("results")).allSatisfy((result) -> {
            assertThat(result.path("status").asInt()).isEqualTo(204);
            assertThat(result.path("millis").asLong()).isBetween(0L, 30_000L);
            assertThat(result.path("error").isNull()).isTrue();
        }).extracting((result) -> result.path("time").asString()).isSortedAccordingTo((a, b) -> b.compareTo(a));
    }

    @ParameterizedTest
    @CsvSource({ "/503, 503,", "http://127.0.0.1:1/, 0, ConnectException" })
    void endpointsThatDoNotWorkAreReportedWithStatusOrError(String path, int status, @Nullable String error) {
        String url = path.startsWith("/") ? this.target.url(path) : path;
        this.api.postJson(json("a", "100ms").replace(this.target.url("/"), url));
        await().until(() -> this.api.get("/monitors/a").list("results").count() > 1);
        JsonNode report = this.api.get("/monitors/a").body();
        assertThat(report.path("uptime").asDouble()).isZero();
        assertThat(report.path("results")).allSatisfy((result) -> {
            assertThat(result.path("status").asInt()).isEqualTo(status);
            assertThat(result.path("error").asString("")).startsWith((error != null) ? error : "");
        });
    }

    @Test
    void deletedMonitorsStopCallingAndAreNotFound() {
        this.api.postJson(json("a", "100ms"));
        await().until(() -> this.target.calls().children().contains("a"));
        assertThat(this.api.delete("/monitors/a").status()).isEqualTo(204);
        long deleted = System.nanoTime();
        this.api.postJson(json("b", "100ms"));
        await().until(() -> this.target.calls().byChild().getOrDefault("b", List.of()).size() > 3);
        assertThat(this.target.calls().byChild().get("a")).allMatch((call) -> call.asked() - deleted < 0);
        problem(this.api.get("/monitors/a"), 404, "Monitor 'a' does not exist");
        problem(this.api.delete("/monitors/a"), 404, "Monitor 'a' does not exist");
        problem(this.api.get("/monitors/" + "x".repeat(600)), 400, "child id: 600 characters");
    }

    @ParameterizedTest
    @ValueSource(strings = { "EUR/USD", "Büro Köln", "東京", "a\\b", "50% off", "a;b?c#d&e+f" })
    void everyRouteAcceptsIdsWithSpecialCharacters(String id) {
        Api.Response started = this.api.postJson(json(id.replace("\\", "\\\\"), "1s"));
        assertThat(started.status()).as(started.text()).isEqualTo(201);
        String path = started.location();
        assertThat(this.api.get(path).body().at("/monitor/id").asString()).isEqualTo(id);
        assertThat(this.api.get(path + "/owner").status()).isIn(200, 503);
        assertThat(this.api.post(path + "/pause", "application/json", "").status()).isEqualTo(204);
        assertThat(this.api.get(path).body().path("paused").asBoolean()).isTrue();
        assertThat(this.api.delete(path).status()).isEqualTo(204);
    }

    @Test
    void aPausedMonitorCallsNothingUntilItIsResumed() {
        this.api.postJson("[" + json("a", "100ms") + "," + json("b", "100ms") + "]");
        await().until(() -> this.target.calls().children().size() == 2);
        assertThat(this.api.post("/monitors/a/pause", "application/json", "").status()).isEqualTo(204);
        await().until(() -> {
            long now = System.nanoTime();
            await().until(() -> this.target.callsAfter(now).byChild().getOrDefault("b", List.of()).size() > 3);
            return !this.target.callsAfter(now).children().contains("a");
        });
        long resumed = System.nanoTime();
        assertThat(this.api.post("/monitors/a/resume", "application/json", "").status()).isEqualTo(204);
        await().until(() -> this.target.callsAfter(resumed).children().contains("a"));
        problem(this.api.post("/monitors/nobody/pause", "application/json", ""), 404,
                "Monitor 'nobody' does not exist");
    }

    @Test
    void pageCanIncludeResults() {
        this.api.postJson(many(3));
        await().untilAsserted(() -> {
            Api.Response page = this.api.get("/monitors?with=results&limit=2");
            assertThat(page.body().path("next").asString()).isEqualTo("m2");
            assertThat(page.list("monitors")).hasSize(2)
                .allSatisfy((report) -> assertThat(report.path("uptime").asDouble()).isEqualTo(1));
        });
    }

    @Test
    void clusterShowsItsMembersAndHowManyMonitorsTheyRun() {
        this.api.postJson(many(3));
        JsonNode cluster = this.api.get("/cluster").body();
        assertThat(cluster.path("total").asInt()).isEqualTo(3);
        assertThat(cluster.path("unclaimed").asInt()).isZero();
        assertThat(cluster.path("members")).singleElement().satisfies((member) -> {
            assertThat(member.path("monitors").asInt()).isEqualTo(3);
            assertThat(member.path("self").asBoolean()).isTrue();
            assertThat(member.path("status").asString()).isEqualTo("UP");
            assertThat(member.path("address").asString()).startsWith("http://127.0.0.1:");
        });
    }

    @Test
    void unknownPathsAndMethodsReturnProblemDetails() {
        problem(this.api.get("/no-such-path"), 404, "No static resource");
        problem(this.api.delete("/cluster"), 405, "Method 'DELETE' is not supported");
        problem(this.api.post("/actuator/processhub/uptime-monitor/stop", "application/json", "{\"id\":"), 400,
                "body: invalid JSON: Unexpected end-of-input");
    }

    private String many(int count) {
        return IntStream.rangeClosed(1, count)
            .mapToObj((i) -> json("m" + i, "1s"))
            .collect(Collectors.joining(",", "[", "]"));
    }

    private static List<String> idsOf(Api.Response page) {
        return page.list("monitors").map((monitor) -> monitor.path("id").asString()).toList();
    }

}
