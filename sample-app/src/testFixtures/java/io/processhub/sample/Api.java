package io.processhub.sample;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import io.processhub.support.TestJvm;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** A client for a member's REST API. */
record Api(String base) {

    private static final HttpClient CLIENT = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(5)).build();

    private static final JsonMapper JSON = new JsonMapper();

    private static final Pattern ADDRESS = Pattern.compile("Uptime monitor is listening on (\\S+)");

    /**
     * An HTTP response. Absent headers are empty, and {@code body()} returns a missing
     * node if the response is not JSON.
     */
    record Response(int status, String type, String location, String stale, String text) {

        JsonNode body() {
            return this.type.contains("json") ? JSON.readTree(this.text) : JSON.missingNode();
        }

        /** Return the {@code detail} field of a problem response. */
        String detail() {
            return body().path("detail").asString("");
        }

        Stream<JsonNode> list(String name) {
            return StreamSupport.stream(body().path(name).spliterator(), false);
        }

    }

    /** Wait until a member is listening, and return a client for it. */
    static Api of(TestJvm jvm) {
        await().until(() -> !jvm.isAlive() || ADDRESS.matcher(jvm.log()).find());
        Matcher address = ADDRESS.matcher(jvm.log());
        assertThat(address.find()).withFailMessage(jvm::ending).isTrue();
        return new Api(address.group(1));
    }

    Response get(String path) {
        return send(request(path).GET());
    }

    Response get(String path, Duration timeout) {
        return send(request(path).timeout(timeout).GET());
    }

    Response delete(String path) {
        return send(request(path).DELETE());
    }

    Response postJson(String body) {
        return post("/monitors", "application/json", body);
    }

    Response postCsv(String body) {
        return post("/monitors/import", "text/csv", body);
    }

    Response postCsv(String body, Duration timeout) {
        return send(request("/monitors/import").timeout(timeout)
            .header("Content-Type", "text/csv")
            .POST(BodyPublishers.ofString(body)));
    }

    Response post(String path, Duration timeout) {
        return send(request(path).timeout(timeout).POST(BodyPublishers.noBody()));
    }

    Response post(String path, String type, String body) {
        return post(path, type, body.getBytes(StandardCharsets.UTF_8));
    }

    Response post(String path, String type, byte[] body) {
        return send(request(path).header("Content-Type", type).POST(BodyPublishers.ofByteArray(body)));
    }

    /** Return all monitors, following the pagination. */
    Stream<JsonNode> monitors() {
        Response page = get("/monitors?limit=1000");
        Stream<JsonNode> rows = page.list("monitors");
        while (page.body().path("next").isString()) {
            page = get("/monitors?limit=1000&after=" + page.body().path("next").asString());
            rows = Stream.concat(rows, page.list("monitors"));
        }
        return rows;
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(this.base + path)).timeout(Duration.ofSeconds(30));
    }

    private static Response send(HttpRequest.Builder request) {
        try {
            HttpResponse<String> response = CLIENT.send(request.build(), BodyHandlers.ofString());
            HttpHeaders headers = response.headers();
            return new Response(response.statusCode(), headers.firstValue("Content-Type").orElse(""),
                    headers.firstValue("Location").orElse(""), headers.firstValue(StaleLookups.HEADER).orElse(""),
                    response.body());
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(ex);
        }
    }

}
