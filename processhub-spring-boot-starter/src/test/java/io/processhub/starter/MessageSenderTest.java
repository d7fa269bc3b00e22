package io.processhub.starter;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import javax.sql.DataSource;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.FixedPlacement;
import io.r2dbc.spi.ConnectionFactories;
import jakarta.persistence.EntityManagerFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Sends messages outside a child, under several transaction managers and without
 * auto-commit.
 */
@Tag("messages")
@Tag("transactions")
@Tag("extended")
class MessageSenderTest {

    private static final Set<String> failed = ConcurrentHashMap.newKeySet();

    @AutoClose
    private static final ConfigurableApplicationContext context = new SpringApplicationBuilder(Application.class)
        .web(WebApplicationType.NONE)
        .run("--spring.autoconfigure.exclude=", "--eureka.client.enabled=false",
                "--spring.datasource.hikari.auto-commit=false", "--processhub.durability.store=jdbc",
                "--processhub.cluster.join.mode=single", "--processhub.cluster.port=" + FreePorts.first(1));

    private final ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);

    private final String id = FixedPlacement.id();

    private void send(String text) {
        this.hub.send(Notes.class, this.id, (notes) -> notes.add(text));
    }

    /**
     * Run work in a transaction. A name that begins with "new" selects a manager that is
     * not a bean.
     */
    private static void in(String manager, Consumer<TransactionStatus> work) {
        new TransactionTemplate(switch (manager) {
            case "new jdbc" -> new Application().jdbc(context.getBean(DataSource.class));
            case "new other" -> new Application().other();
            default -> context.getBean(manager, PlatformTransactionManager.class);
        }).executeWithoutResult(work);
    }

    private void assertDelivered(String expected) {
        await().until(
                () -> context.getBean(JdbcTemplate.class).queryForList("select id from PROCESSHUB_MESSAGE").isEmpty());
        assertThat(this.hub.entities(Notes.class, String.class).find(this.id).orElse("")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({ "jdbc, true", "jdbc, false", "jpa, true", "jpa, false", "new jdbc, true", "other, true" })
    void listenerSendsThroughATransactionalServiceAfterTheTransaction(String manager, boolean commits) {
        in(manager, (status) -> {
            context.publishEvent(new Completed(() -> in(manager, (_) -> send("late"))));
            if (!commits) {
                status.setRollbackOnly();
            }
        });
        assertDelivered("late");
    }

    @ParameterizedTest
    @CsvSource({ "jdbc, other", "jpa, other", "jdbc, new other", "new jdbc, new other", "jdbc, broker",
            "broker, broker", "other, other" })
    void transactionOfAnotherManagerIsRejected(String outer, String inner) {
        in(outer, (_) -> in(inner, (_) -> {
            context.getBean(JdbcTemplate.class).execute("select 1");
            assertThatThrownBy(() -> send("inner")).hasMessageContaining("cannot be part of");
            assertThatThrownBy(() -> this.hub.cancelMessage(Notes.class, this.id, "name"))
                .hasMessageContaining("cannot be part of");
        }));
        assertDelivered("");
    }

    @ParameterizedTest
    @CsvSource({ "other, jdbc", "broker, jpa", "new other, jdbc", "other, new jdbc", "broker, new jdbc" })
    void innermostTransactionDecides(String outer, String inner) {
        in(outer, (_) -> {
            in(inner, (status) -> {
                send("undone");
                status.setRollbackOnly();
            });
            in(inner, (_) -> {
                in("new other", (_) -> {
                });
                send("committed");
            });
        });
        assertDelivered("committed");
    }

    @Test
    void reactiveTransactionIsRejectedOnEveryThread() {
        TransactionalOperator transaction = TransactionalOperator
            .create(context.getBean(R2dbcTransactionManager.class));
        Mono<Object> send = Mono.fromRunnable(() -> send("inside"));
        for (Mono<?> work : List.of(send, send.subscribeOn(Schedulers.boundedElastic()), Mono.defer(() -> {
            send("deferred");
            return Mono.empty();
        }).subscribeOn(Schedulers.boundedElastic()),
                Mono.fromFuture(
                        () -> new CompletableFuture<String>().completeOnTimeout("later", 50, TimeUnit.MILLISECONDS))
                    .doOnNext(this::send))) {
            assertThatThrownBy(transaction.transactional(work)::block).hasMessageContaining("reactive transaction");
        }
        assertThatThrownBy(transaction
            .transactional(Mono.fromCallable(() -> context.getBean(ProcessHubTemplate.class).stop("any")))::block)
            .hasMessageContaining("reactive transaction");
        Disposable unrelated = transaction.transactional(Mono.never()).subscribe();
        transaction.transactional(Mono.just("after"))
            .publishOn(Schedulers.boundedElastic())
            .doOnNext(this::send)
            .block();
        unrelated.dispose();
        assertDelivered("after");
    }

    @Test
    void reactorHooksLeaveValuesErrorsAndDemandUnchanged() {
        TransactionalOperator transaction = TransactionalOperator
            .create(context.getBean(R2dbcTransactionManager.class));
        List<Long> demand = new CopyOnWriteArrayList<>();
        Flux<Integer> work = Flux.range(1, 100)
            .hide()
            .doOnRequest(demand::add)
            .take(4)
            .map((i) -> i * 2)
            .publishOn(Schedulers.parallel())
            .filter((i) -> i > 2)
            .concatWith(Mono.deferContextual((values) -> Mono.just(values.<Integer>get("last"))))
            .concatWith(Mono.error(new IllegalStateException()));
        for (Flux<Integer> each : List.of(work, transaction.transactional(work))) {
            assertThat(each.onErrorReturn(IllegalStateException.class, -1)
                .contextWrite((values) -> values.put("last", 9))
                .collectList()
                .block()).containsExactly(4, 6, 8, 9, -1);
        }
        assertThat(demand).containsExactly(4L, 4L);
    }

    @Test
    void messagesOfOneThreadKeepTheirOrder() {
        send("old");
        in("jdbc", (_) -> send(" newer"));
        in("jpa", (_) -> send(" still newer"));
        send(" newest");
        assertDelivered("old newer still newer newest");
    }

    @Test
    void messagesOfARunMethodKeepTheirOrder() {
        this.hub.start(ChildSpec.of(this.id, "writer", null)).join().orThrow();
        await().until(() -> this.hub.entities(Notes.class, String.class).find(this.id).orElse("").contains("new"));
        assertDelivered("old new");
    }

    interface Notes {

        void add(String text);

    }

    @HubProcess(value = "notes", idleTimeout = "10m")
    record Notebook(State<String> notes, ChildContext<Void> child) implements Notes {
        @Override
        public void add(String text) {
            if (text.equals("old") && failed.add(this.child.entityId())) {
                throw new IllegalStateException("first attempt");
            }
            this.notes.update("", (old) -> old + text);
        }
    }

    @HubProcess("writer")
    record NoteWriter(ProcessHubTemplate hub) implements ChildProcess<Void> {
        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            this.hub.send(Notes.class, child.key().value(), (notes) -> notes.add("old"));
            in("jdbc", (_) -> this.hub.send(Notes.class, child.key().value(), (notes) -> notes.add(" new")));
            child.sleep(Duration.ofDays(1));
        }
    }

    record Completed(Runnable action) {
    }

    /** Has no connection and no synchronization, like the manager of a message broker. */
    static class BrokerManager extends AbstractPlatformTransactionManager {

        BrokerManager() {
            setTransactionSynchronization(SYNCHRONIZATION_NEVER);
        }

        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {
        }

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {
        }

    }

    @EnableAutoConfiguration
    @Import({ Notebook.class, NoteWriter.class })
    static class Application {

        @Bean
        PlatformTransactionManager jdbc(DataSource database) {
            return new DataSourceTransactionManager(database);
        }

        @Bean
        PlatformTransactionManager jpa(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

        @Bean
        PlatformTransactionManager other() {
            return new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:other"));
        }

        @Bean
        PlatformTransactionManager broker() {
            return new BrokerManager();
        }

        @Bean
        R2dbcTransactionManager reactive() {
            return new R2dbcTransactionManager(ConnectionFactories.get("r2dbc:h2:mem:///reactive"));
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        void on(Completed event) {
            event.action().run();
        }

    }

}
