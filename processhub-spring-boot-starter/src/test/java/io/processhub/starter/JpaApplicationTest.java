package io.processhub.starter;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.PostPersist;
import jakarta.persistence.Version;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.orm.jpa.EntityManagerHolder;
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

    /** Unlike H2's driver, PostgreSQL's rejects a commit in auto-commit mode. */
    @Tag("long")
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void messageFromAJpaCallbackCommitsWithoutAnError(CapturedOutput log) {
        try (TestDatabase database = TestDatabase.postgres();
                ClusterTestKit cluster = TestApplications.kit(Shop.class)
                    .properties("spring.datasource.url=" + database.url(), "spring.autoconfigure.exclude=",
                            "spring.jpa.hibernate.ddl-auto=create", "eureka.client.enabled=false",
                            "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always")
                    .start(1)) {
            TestMember member = cluster.members().getFirst();
            Basket basket = new Basket("announced");
            basket.onPersist = () -> member.hub().send(Visits.class, "1", Visits::add);
            member.bean(TransactionTemplate.class)
                .executeWithoutResult((_) -> member.bean(EntityManager.class).persist(basket));
            await().until(() -> member.hub().entities(Visits.class, Long.class).find("1").orElse(0L) == 1);
            assertThat(log.getAll()).doesNotContain("Cannot commit");
        }
    }

    @Tag("long")
    @Test
    void keyedCallIsRepeatedIfItsConnectionIsLostDuringTheCommit() {
        try (TestDatabase database = TestDatabase.postgres();
                ClusterTestKit cluster = TestApplications.kit(Shop.class, Buyer.class)
                    .properties("spring.datasource.url=" + database.url(), "spring.autoconfigure.exclude=",
                            "spring.jpa.hibernate.ddl-auto=create", "eureka.client.enabled=false",
                            "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always")
                    .start(1)) {
            database.jdbc().execute("""
                    create sequence commits;
                    create function cut() returns trigger language plpgsql as $$ begin
                        perform pg_terminate_backend(pg_backend_pid()) where nextval('commits') = 1;
                        return null;
                    end $$;
                    create constraint trigger cut after insert on purchase initially deferred
                        for each row execute function cut()""");

            assertThat(cluster.hub().entity(BuyerApi.class, "1", CallOptions.idempotent("first")).buy()).isOne();
            assertThat(database.jdbc().queryForObject("select last_value from commits", Long.class)).isEqualTo(2);
            assertThat(database.jdbc().queryForList("select id from purchase")).hasSize(1);
        }
    }

    @Tag("long")
    @Test
    void onlyTheWritingTransactionsOfChildrenGetTheIdleLimit() {
        try (TestDatabase database = TestDatabase.postgres();
                ClusterTestKit cluster = TestApplications.kit(Shop.class, TimeoutReader.class)
                    .properties("spring.datasource.url=" + database.url(), "spring.autoconfigure.exclude=",
                            "spring.datasource.hikari.maximum-pool-size=1", "spring.jpa.hibernate.ddl-auto=create",
                            "eureka.client.enabled=false", "processhub.durability.store=jdbc",
                            "processhub.durability.initialize-schema=always")
                    .start(1)) {
            TestMember member = cluster.members().getFirst();
            IdleTimeouts child = member.hub().entity(IdleTimeouts.class, "1");
            List<Supplier<String>> others = List.of(child::ofCallback, child::ofLaterQueryInTheSameSession,
                    () -> member.bean(TransactionTemplate.class)
                        .execute((_) -> TimeoutReader.show(member.bean(EntityManager.class))));
            for (Supplier<String> other : others) {
                for (int i = 0; i < 10; i++) {
                    assertThat(child.ofTransaction()).isEqualTo("30s");
                }
                assertThat(other.get()).as("borrower %d", others.indexOf(other)).isEqualTo("0");
            }
        }
    }

    @Test
    void replyMayHaveALazyCollection() {
        Basket basket = new Basket("lazy");
        basket.items.add("apple");
        context.getBean(TransactionTemplate.class)
            .executeWithoutResult((_) -> context.getBean(EntityManager.class).persist(basket));

        Basket reply = context.getBean(ProcessHubTemplate.class).entity(Baskets.class, "1").checkOut("lazy");

        assertThat(reply.items).containsExactly("apple");
        assertThat(reply.version).as("the version after the commit").isEqualTo(basket.version + 1);
    }

    @Entity(name = "Basket")
    public static class Basket {

        @Id
        public String id = "";

        @Version
        public long version;

        public boolean paid;

        @ElementCollection
        public List<String> items = new ArrayList<>();

        transient Runnable onPersist = () -> {
        };

        Basket() {
        }

        Basket(String id) {
            this.id = id;
        }

        @PostPersist
        void persisted() {
            this.onPersist.run();
        }

    }

    interface Baskets {

        Basket checkOut(String id);

    }

    @HubProcess(value = "baskets", idleTimeout = "10m")
    static class Till implements Baskets {

        private final EntityManager entities;

        Till(EntityManager entities) {
            this.entities = entities;
        }

        @Override
        @Transactional
        public Basket checkOut(String id) {
            Basket basket = this.entities.find(Basket.class, id);
            basket.paid = true;
            return basket;
        }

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

    interface BuyerApi {

        long buy();

    }

    @HubProcess(value = "buyer", idleTimeout = "10m")
    static class Buyer implements BuyerApi {

        private final State<Long> purchases;

        private final EntityManager entities;

        Buyer(State<Long> purchases, EntityManager entities) {
            this.purchases = purchases;
            this.entities = entities;
        }

        @Override
        @Transactional
        public long buy() {
            this.entities.persist(new Purchase());
            this.purchases.update(0L, (old) -> old + 1);
            return this.purchases.get();
        }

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

    public interface IdleTimeouts {

        String ofTransaction();

        String ofCallback();

        String ofLaterQueryInTheSameSession();

    }

    @HubProcess(value = "timeouts", idleTimeout = "10m")
    static class TimeoutReader implements IdleTimeouts {

        private final EntityManagerFactory sessions;

        private final EntityManager entities;

        private final TransactionTemplate transactions;

        TimeoutReader(State<Long> state, EntityManagerFactory sessions, EntityManager entities,
                TransactionTemplate transactions) {
            this.sessions = sessions;
            this.entities = entities;
            this.transactions = transactions;
        }

        static String show(EntityManager entities) {
            return (String) entities.createNativeQuery("select current_setting('idle_in_transaction_session_timeout')")
                .getSingleResult();
        }

        @Override
        public String ofTransaction() {
            return this.transactions.execute((_) -> show(this.entities));
        }

        @Override
        public String ofCallback() {
            CompletableFuture<String> shown = new CompletableFuture<>();
            this.transactions.executeWithoutResult(
                    (_) -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            shown.complete(show(TimeoutReader.this.entities));
                        }
                    }));
            return shown.getNow("no callback");
        }

        /**
         * The session keeps its connection between transactions, as with open-in-view.
         */
        @Override
        public String ofLaterQueryInTheSameSession() {
            TransactionTemplate queries = new TransactionTemplate(this.transactions.getTransactionManager());
            queries.setReadOnly(true);
            try (EntityManager session = this.sessions.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(this.sessions, new EntityManagerHolder(session));
                assertThat(ofTransaction()).isEqualTo("30s");
                return queries.execute((_) -> show(this.entities));
            }
            finally {
                TransactionSynchronizationManager.unbindResource(this.sessions);
            }
        }

    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import({ Wallet.class, VisitCounter.class, Till.class, Checkout.class })
    static class Shop {

    }

}
