package io.processhub.examples.shop;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.processhub.ProcessHubTemplate;
import io.processhub.StoredEntities;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.SentMessage;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Runs the shop from the manual as a web application. */
@Tag("messages")
@Tag("watches")
@Tag("transactions")
@Tag("calls")
@Tag("variation")
class ShopClusterTest {

    @Test
    void browserFollowsARefundAndFailuresAreProblemDetails() throws Exception {
        TestClock clock = new TestClock();
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .clock(clock)
            .properties("spring.main.web-application-type=servlet", "server.port=0", "server.shutdown=immediate",
                    "processhub.durability.store=jdbc", "processhub.calls.problem-details=true")
            .start(1); HttpClient http = HttpClient.newHttpClient()) {
            ProcessHubTemplate hub = cluster.hub();
            URI base = URI.create("http://127.0.0.1:"
                    + cluster.members().getFirst().context().getEnvironment().getProperty("local.server.port"));
            for (String id : List.of("events", "flux")) {
                hub.send(WalletApi.class, id, (wallet) -> wallet.deposit(70));
                hub.entity(OrderApi.class, id).place(id, 30);
                cluster.awaitMessages();
                assertThat(cluster.messages()).map(SentMessage::method).containsExactly("expire");
                try (Stream<String> lines = http
                    .send(HttpRequest.newBuilder(base.resolve("/wallets/" + id + "/" + id)).build(),
                            HttpResponse.BodyHandlers.ofLines())
                    .body()) {
                    Iterator<String> events = lines.filter((line) -> line.startsWith("data")).iterator();
                    assertThat(events.next()).endsWith("{\"cents\":70}");
                    clock.advance(Duration.ofMinutes(30));
                    assertThat(events.next()).endsWith("{\"cents\":100}");
                }
            }
            StoredEntities<Balance> wallets = hub.entities(WalletApi.class, Balance.class);
            Optional<Balance> one = wallets.find("ada");
            StoredEntities.Page<Balance> page = wallets.list("", null, 100);
            assertThat(one).isEmpty();
            assertThat(page.entities()).hasSize(2);
            assertThat(http
                .send(HttpRequest.newBuilder(base.resolve("/children/none")).build(),
                        HttpResponse.BodyHandlers.ofString())
                .body()).contains("\"status\":404", "\"notExecuted\":true");
        }
    }

    @Test
    @Tag("extended")
    void withoutADatabaseSendFailsTheCallAndNamesTheSetting() {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class).start(1)) {
            assertThatThrownBy(() -> cluster.hub().entity(OrderApi.class, "1").place("ada", 1))
                .hasMessageContaining("processhub.durability.store");
            assertThat(cluster.hub().entities(OrderApi.class, OrderApi.Details.class).find("1")).isEmpty();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Wallet.class, ShopOrder.class, WalletController.class })
    static class Application {

        @Bean
        LedgerRepository ledger() {
            return (_, _) -> {
            };
        }

    }

}
