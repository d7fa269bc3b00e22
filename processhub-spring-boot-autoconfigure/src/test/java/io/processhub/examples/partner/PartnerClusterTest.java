package io.processhub.examples.partner;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the examples of the guide to slow services. */
@Tag("messages")
@Tag("extended")
class PartnerClusterTest {

    private static final Queue<String> requests = new ConcurrentLinkedQueue<>();

    @Test
    void aJobCompletesOrIsCanceledAndATimerRecurs() {
        TestClock clock = new TestClock();
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .clock(clock)
            .properties("processhub.durability.store=jdbc", "processhub.messages.receivers.account.max-concurrent=1")
            .start(1)) {
            ProcessHubTemplate hub = cluster.hub();
            hub.send(AccountApi.class, "small", AccountApi::startExport);
            await().until(() -> requests.contains("small 2") && hub.find("export/small").isEmpty());
            assertThat(requests).containsExactly("small 0", "small 1", "small 2");

            IntStream.range(0, 2).forEach((_) -> hub.send(AccountApi.class, "endless", AccountApi::startExport));
            await().until(() -> requests.contains("endless 3"));
            IntStream.range(0, 2).forEach((_) -> hub.send(AccountApi.class, "endless", AccountApi::cancelExport));
            cluster.awaitMessages();
            assertThat(cluster.messages()).isEmpty();
            assertThat(hub.find("export/endless")).isEmpty();

            requests.clear();
            hub.entity(AccountApi.class, "ada").subscribe();
            await().until(() -> requests.size() == 1);
            clock.advance(Duration.ofHours(1));
            await().untilAsserted(() -> assertThat(requests).containsExactly("refresh ada", "refresh ada"));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Account.class, Export.class })
    static class Application {

        @Bean
        Partner partner() {
            return new Partner() {

                @Override
                public int countPages(String account) {
                    return account.equals("endless") ? Integer.MAX_VALUE : 3;
                }

                @Override
                public void upload(String account, int page) {
                    requests.add(account + " " + page);
                }

                @Override
                public void refresh(String account) {
                    requests.add("refresh " + account);
                }

            };
        }

    }

}
