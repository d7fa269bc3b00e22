package io.processhub.sample;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import java.util.List;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.sample.ProblemAssertions.problem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("project")
@Tag("supervision")
@Tag("variation")
class StartingMonitorsTest extends OneMemberTest {

    StartingMonitorsTest() throws IOException {
    }

    @Test
    void startedMonitorCallsItsUrlWithIdentifyingHeaders() {
        Api.Response answer = this.api.postJson(json("one", "100ms"));
        assertThat(answer.status()).isEqualTo(201);
        assertThat(answer.location()).isEqualTo("/monitors/one");
        await().until(() -> this.target.calls().byChild().getOrDefault("one", List.of()).size() > 2);
        assertThat(this.target.calls().byChild().get("one")).allSatisfy((call) -> {
            assertThat(call.member()).isEqualTo(member().path("id").asString());
            assertThat(call.epoch()).isEqualTo(this.api.monitors().findFirst().orElseThrow().path("epoch").asLong());
        });
    }

    @Test
    void batchStartReportsMemberOfEachMonitor() {
        Api.Response answer = this.api.postJson("[" + json("a", "1s") + "," + json("b", "PT1S") + "]");
        assertThat(answer.status()).isEqualTo(201);
        assertThat(answer.location()).isEqualTo("/monitors");
        assertThat(answer.list("outcomes")).allSatisfy((outcome) -> {
            assertThat(outcome.path("outcome").asString()).isEqualTo("started");
            assertThat(outcome.path("member").asString()).isEqualTo(member().path("id").asString());
        }).extracting((outcome) -> outcome.path("id").asString()).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = { "UTF-8", "UTF-16LE", "UTF-16BE" })
    void jsonWithByteOrderMarkIsAccepted(String encoding) {
        byte[] file = ("\uFEFF[\r\n" + json("Büro 東京", "1s") + "\r\n]\r\n").getBytes(Charset.forName(encoding));
        assertThat(this.api.post("/monitors", "application/json", file).status()).isEqualTo(201);
        assertThat(ids()).containsExactly("Büro 東京");
    }

    @Test
    void modeIsRejectedWhenHubHasNoStandbys() {
        problem(this.api.post("/monitors?mode=active-passive", "application/json", json("one", "1s")), 400,
                "mode: active-passive is not enabled. Omit the mode, or start all members");
        problem(this.api.post("/monitors?mode=both", "application/json", json("one", "1s")), 400,
                "mode: both (expected: active-passive)");
    }

    @Test
    void monitorsAreImportedFromCsv() {
        Api.Response answer = this.api.postCsv("id,url,interval\r\na," + this.target.url("/a?x=1") + ",1s\r\nb,\""
                + this.target.url("/b?x=1,2") + "\",PT1S\r\n");
        assertThat(answer.status()).isEqualTo(201);
        assertThat(ids()).containsExactly("a", "b");
        await().until(() -> this.target.calls().children().size() == 2);
    }

    @Test
    void malformedLineOfCsvIsNamedAndNothingIsStarted() {
        String file = "id,url,interval\n" + lines(2, 16) + "m17;http://a.example;1s\n" + lines(18, 20);
        problem(this.api.postCsv(file), 400,
                "1 of 19 monitors is invalid:\nline 17: the row that starts with 'm17;http://a.example;1s' has");
        assertThat(ids()).isEmpty();
    }

    @Test
    void wrongValueInCsvIsNamedWithItsLineAndNothingIsStarted() {
        String file = "id,url,interval\n" + lines(2, 16) + "m17,http://a.example,-1s\n" + lines(18, 20);
        problem(this.api.postCsv(file), 400,
                "1 of 19 monitors is invalid:\nline 17: interval: -1s (expected: from 100ms to 1d)");
        problem(this.api.postCsv("id,link,interval\n"), 400, "line 1: 'id,link,interval' (expected: a header");
        assertThat(ids()).isEmpty();
    }

    @Test
    void invalidJsonIsRejectedAndNothingIsStarted() {
        problem(this.api.postJson("[" + json("a", "1s") + "," + json("b", "-1s") + "]"), 400,
                "1 of 2 monitors is invalid:\nmonitor 2: interval: -1s (expected: from 100ms to 1d)");
        problem(this.api.postJson("[]"), 400, "the request contains no monitors (expected: an object");
        problem(this.api.postJson("[null]"), 400, "monitor 1: null");
        problem(this.api.postJson(json("x".repeat(10_000), "1s")), 400, "monitor 1: id: xxx");
        problem(this.api.postJson(json(" ", "1s")), 400, "monitor 1: id: blank");
        problem(this.api.postJson("{\"id\":"), 400, "body: invalid JSON, line 1");
        problem(this.api.postJson(""), 400, "body: empty (expected: an object");
        assertThat(ids()).isEmpty();
    }

    @Test
    void existingIdsAreRejectedWithTheirHolderWhileOthersAreStarted() {
        this.api.postJson(json("a", "1s"));
        String holder = member().path("id").asString();
        Api.Response alone = this.api.postJson(json("a", "1s"));
        problem(alone, 409, "Monitor 'a' already exists");
        Api.Response together = this.api.postJson("[" + json("a", "1s") + "," + json("b", "1s") + "]");
        problem(together, 409, "1 of 2 monitors were not started:\nMonitor 'a' already exists");
        assertThat(together.list("outcomes"))
            .extracting((outcome) -> outcome.path("id").asString() + " " + outcome.path("outcome").asString() + " on "
                    + outcome.path("member").asString())
            .containsExactly("b started on " + holder, "a exists on " + holder);
        assertThat(ids()).containsExactly("a", "b");
    }

    @Test
    void otherMediaTypesAreRejected() {
        problem(this.api.post("/monitors", "text/plain", "a"), 415, "Content-Type 'text/plain' is not supported");
        problem(this.api.post("/monitors/import", "application/json", "[]"), 415, "Content-Type");
    }

    @ParameterizedTest
    @ValueSource(strings = { "text/plain", "application/csv", "application/vnd.ms-excel",
            "application/x-www-form-urlencoded", "text/csv;charset=windows-1252", "multipart/form-data;boundary=x" })
    void csvIsAcceptedWithCommonContentTypes(String type) {
        String file = "id,url,interval\na," + this.target.url("/") + ",1h\n";
        Api.Response answer = this.api.post("/monitors/import", type,
                type.startsWith("multipart") ? multipart(file) : file);
        assertThat(answer.status()).as(answer.text()).isEqualTo(201);
        assertThat(ids()).containsExactly("a");
    }

    @Test
    void oversizedBodyIsRejected() {
        problem(this.api.postCsv("x".repeat(16 * 1024 * 1024 + 1)), 413, "body: more than 16 MB");
        problem(this.api.post("/monitors/import", "multipart/form-data;boundary=x",
                multipart("x".repeat(16 * 1024 * 1024 + 1))), 413, "The file is larger than 16 MB");
    }

    @ParameterizedTest
    @ValueSource(strings = { "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet",
            "application/vnd.oasis.opendocument.spreadsheet" })
    void workbookIsRejectedWithTheRemedy(String type) {
        problem(this.api.post("/monitors/import", type, "PK\3\4"), 400, "The file is a workbook");
    }

    private static String multipart(String file) {
        return "--x\r\nContent-Disposition: form-data; name=\"file\"; filename=\"m.csv\"\r\n\r\n" + file
                + "\r\n--x--\r\n";
    }

    @Test
    void crossSiteRequestsAreRejected() throws Exception {
        HttpRequest foreign = HttpRequest.newBuilder(URI.create(this.api.base() + "/monitors/import"))
            .header("Content-Type", "text/plain")
            .header("Sec-Fetch-Site", "cross-site")
            .POST(HttpRequest.BodyPublishers.ofString("id,url,interval\na,http://a.example,1h"))
            .build();
        assertThat(HttpClient.newHttpClient().send(foreign, HttpResponse.BodyHandlers.ofString()).statusCode())
            .isEqualTo(403);
        assertThat(ids()).isEmpty();
    }

    private static String lines(int first, int last) {
        return IntStream.rangeClosed(first, last)
            .mapToObj((line) -> "m" + line + ",http://a.example,1s\n")
            .reduce("", String::concat);
    }

}
