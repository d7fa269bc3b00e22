package io.processhub.starter;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.test.FreePorts;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests a web application with JPA and default settings, in which far more requests hold
 * a connection than its pool has.
 */
@Tag("transactions")
@Tag("database")
@Tag("messages")
@Tag("extended")
class JpaApplicationTest {

    private static final int REQUESTS = 200;

    @AutoClose
    private static ConfigurableApplicationContext context;

    @BeforeAll
    static void start() {
        context = new SpringApplicationBuilder(Shop.class).run("--spring.autoconfigure.exclude=",
                "--eureka.client.enabled=false", "--server.port=0", "--server.address=127.0.0.1",
                "--processhub.durability.store=jdbc", "--processhub.cluster.join.mode=single",
                "--processhub.cluster.port=" + FreePorts.first(1));
        assertThat(context.getBean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = { "transactional", "open-in-view", "child-transaction" })
    void noConcurrentRequestFails(String path) {
        String base = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port") + "/" + path + "/"
                + path;
        try (HttpClient client = HttpClient.newHttpClient()) {
            for (String balance : List.of("1", "2")) {
                List<CompletableFuture<HttpResponse<String>>> responses = IntStream.range(0, REQUESTS)
                    .mapToObj((i) -> client.sendAsync(HttpRequest.newBuilder(URI.create(base + i)).build(),
                            HttpResponse.BodyHandlers.ofString()))
                    .toList();

                assertThat(responses.stream().map((response) -> response.join().body()).filter(balance::equals).count())
                    .isEqualTo(REQUESTS);
            }
        }
    }

    @Test
    void messagesAreSentBeforeAndAfterTheCommitOfAJpaTransaction() {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        context.getBean(TransactionTemplate.class).executeWithoutResult((_) -> {
            hub.send(Visits.class, "1", Visits::add);
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    hub.send(Visits.class, "1", Visits::add);
                }
            });
        });
        await().until(() -> hub.entities(Visits.class, Long.class).find("1").orElse(0L) == 2);
    }

    interface Visits {

        void add();

    }

    @HubProcess(value = "visits", idleTimeout = "10m")
    record VisitCounter(State<Long> count) implements Visits {

        @Override
        public void add() {
            this.count.update(0L, (old) -> old + 1);
        }

    }

    @Entity(name = "Purchase")
    static class Purchase {

        @Id
        @GeneratedValue
        long id;

    }

    interface WalletApi {

        long deposit();

        long depositInTransaction();

    }

    @HubProcess(value = "wallet", idleTimeout = "10m")
    static class Wallet implements WalletApi, Handover<Long> {

        private final ChildContext<Void> child;

        private final EntityManager entities;

        private long balance;

        Wallet(ChildContext<Void> child, EntityManager entities) {
            this.child = child;
            this.entities = entities;
        }

        @Override
        public long deposit() {
            this.child.save(++this.balance);
            return this.balance;
        }

        @Override
        @Transactional
        public long depositInTransaction() {
            this.entities.persist(new Purchase());
            this.child.checkpoint(++this.balance);
            return this.balance;
        }

        @Override
        public Long exportState() {
            return this.balance;
        }

        @Override
        public void importState(Long state) {
            this.balance = state;
        }

    }

    @RestController
    static class Checkout {

        private final ProcessHubTemplate hub;

        private final EntityManager entities;

        Checkout(ProcessHubTemplate hub, EntityManager entities) {
            this.hub = hub;
            this.entities = entities;
        }

        @Transactional
        @GetMapping("/transactional/{id}")
        String transactional(@PathVariable("id") String id) {
            return openInView(id);
        }

        @GetMapping("/open-in-view/{id}")
        String openInView(@PathVariable("id") String id) {
            this.entities.createQuery("select count(*) from Purchase").getSingleResult();
            return String.valueOf(this.hub.entity(WalletApi.class, id).deposit());
        }

        @GetMapping("/child-transaction/{id}")
        String childTransaction(@PathVariable("id") String id) {
            return String.valueOf(this.hub.entity(WalletApi.class, id).depositInTransaction());
        }

    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({ Wallet.class, VisitCounter.class, Checkout.class })
    static class Shop {

    }

}
