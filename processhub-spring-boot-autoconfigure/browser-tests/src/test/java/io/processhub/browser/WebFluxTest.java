package io.processhub.browser;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests controllers that use the hub on Netty's event loops. */
@Tag("calls")
@Tag("watches")
@Tag("messages")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class WebFluxTest {

    @AutoClose
    private static Shop shop;

    @BeforeAll
    static void start() {
        shop = Shop.start(List.of(Counters.class, Counter.class), Shop.REACTIVE, "processhub.durability.store=jdbc",
                "processhub.calls.problem-details=true");
    }

    @ParameterizedTest
    @CsvSource({ "call, Counting.add", "send, send", "find, StoredEntities.find", "list, StoredEntities.list" })
    void blockingOperationWorksAndIsReportedOnce(String path, String operation, CapturedOutput output)
            throws Exception {
        for (int i = 0; i < 2; i++) {
            assertThat(shop.get("/blocking/" + path).statusCode()).isEqualTo(200);
        }
        assertThat(output.getOut()).containsOnlyOnce(operation + " blocks the non-blocking thread");
    }

    @Test
    void watchAndReactiveCallDoNotBlock(CapturedOutput output) throws Exception {
        try (HttpClient client = HttpClient.newHttpClient();
                Stream<String> lines = client
                    .send(HttpRequest.newBuilder(URI.create(shop.url("/watch"))).build(),
                            HttpResponse.BodyHandlers.ofLines())
                    .body()) {
            Iterator<String> events = lines.filter((line) -> !line.isEmpty()).iterator();
            assertThat(events.next()).isEqualToIgnoringWhitespace("data:0");
            assertThat(shop.get("/reactive").body()).isEqualTo("1");
            assertThat(events.next()).isEqualToIgnoringWhitespace("data:1");
        }
        assertThat(output).doesNotContain("blocks the non-blocking thread");
    }

    @Test
    void failedCallBecomesAProblemDetail() throws Exception {
        HttpResponse<String> response = shop.get("/missing");
        assertThat(response.statusCode()).isEqualTo(404);
        assertThat(response.headers().firstValue("Content-Type")).contains("application/problem+json");
        assertThat(response.body()).contains("\"notExecuted\":true");
    }

    interface Counting {

        long add();

        Mono<Long> addLater();

    }

    @HubProcess(value = "counter", idleTimeout = "10m")
    record Counter(State<Long> count) implements Counting {

        @Override
        public long add() {
            return this.count.update(0L, (old) -> old + 1);
        }

        @Override
        public Mono<Long> addLater() {
            return Mono.just(add());
        }

    }

    @RestController
    record Counters(ProcessHubTemplate hub) {

        @Bean
        static DataSource database() {
            return new DriverManagerDataSource("jdbc:h2:mem:webflux;DB_CLOSE_DELAY=-1");
        }

        @GetMapping("/blocking/{operation}")
        void blocking(@PathVariable("operation") String operation) {
            switch (operation) {
                case "call" -> this.hub.entity(Counting.class, "1").add();
                case "send" -> this.hub.send(Counting.class, "1", Counting::add);
                case "find" -> this.hub.entities(Counting.class, Long.class).find("1");
                default -> this.hub.entities(Counting.class, Long.class).list("", null, 1);
            }
        }

        @GetMapping("/reactive")
        Mono<Long> reactive() {
            return this.hub.entity(Counting.class, "watched").addLater();
        }

        @GetMapping("/missing")
        Mono<Long> missing() {
            return this.hub.client(Counting.class, "missing").addLater();
        }

        @GetMapping(path = "/watch", produces = "text/event-stream")
        Flux<Long> watch() {
            return Flux.create((sink) -> sink.onDispose(this.hub.entities(Counting.class, Long.class)
                .watch("watched", (count) -> sink.next(count.orElse(0L)))::close));
        }

    }

}
