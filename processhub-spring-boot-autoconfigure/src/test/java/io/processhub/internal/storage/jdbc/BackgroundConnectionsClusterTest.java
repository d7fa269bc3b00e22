package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.State;
import io.processhub.internal.spring.schedule.HubSchedules;
import io.processhub.internal.spring.schedule.ScheduleState;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Background work whose partner hangs leaves connections to the application and to other
 * types.
 */
@Tag("database")
@Tag("messages")
@Tag("entities")
@Tag("schedules")
@Tag("events")
@Tag("extended")
class BackgroundConnectionsClusterTest {

    private static final int POOL = 10;

    private static ClusterTestKit kit;

    private static Partner partner;

    @BeforeAll
    static void start() {
        kit = TestApplications.kit(Application.class)
            .properties("spring.datasource.url=" + H2Databases.url(),
                    "spring.datasource.hikari.maximum-pool-size=" + POOL,
                    "spring.datasource.hikari.connection-timeout=1500", "processhub.durability.store=jdbc",
                    "processhub.durability.initialize-schema=always", "processhub.messages.max-attempts=1")
            .start(1);
        partner = kit.members().getFirst().bean(Partner.class);
    }

    @AfterAll
    static void stop() {
        kit.close();
    }

    @AfterEach
    void recover() {
        partner.reportsHang = false;
        partner.auditDue = false;
        partner.response.complete(null);
        await().during(Duration.ofMillis(200))
            .until(() -> partner.waiting.get() == 0
                    && kit.messages().stream().allMatch((message) -> message.deadLetter()));
        partner.response = new CompletableFuture<>();
        partner.completed.set(0);
    }

    @ParameterizedTest
    @EnumSource
    void hangingWorkLeavesConnectionsAndCompletesWithoutAFailedAttempt(Work work) throws Exception {
        int count = (work == Work.TRANSACTIONAL) ? 200 : 30;
        List<String> ids = IntStream.range(0, count).mapToObj((i) -> work + "-" + i).toList();
        ids.forEach((id) -> work.start.accept(id));
        await().until(() -> partner.waiting.get() > 0);
        // Work that has begun waits until the timeout of the pool, and other work only
        // briefly.
        await().during(Duration.ofMillis((work == Work.TEMPLATE) ? 2000 : 800))
            .failFast(() -> assertThat(activeConnections()).isLessThan(POOL * 4 / 5))
            .until(() -> true);

        assertThat(partner.jdbc.queryForObject("select 1", Integer.class)).isOne();
        kit.hub().send(HubMessage.toEntity(InvoiceApi.class, work.name(), InvoiceApi::book));
        await().until(() -> kit.hub().entity(InvoiceApi.class, work.name()).isBooked());
        if (work == Work.TRANSACTIONAL || work == Work.ALARM) {
            assertThat(ids.parallelStream().filter((id) -> !partner.callers.contains("@entity/order/" + id)))
                .allSatisfy((id) -> order(id).read());
        }

        partner.response.complete(null);
        await().until(() -> partner.completed.get() == count);
    }

    @Test
    void hangingScheduledRunsLeaveConnections() {
        partner.reportsHang = true;
        await().until(() -> partner.waiting.get() >= POOL * 4 / 5);
        await().during(Duration.ofMillis(600))
            .failFast(() -> assertThat(activeConnections()).isLessThan(POOL))
            .until(() -> true);
        assertThat(partner.jdbc.queryForObject("select 1", Integer.class)).isOne();

        partner.auditDue = true;
        await().during(Duration.ofMillis(2000)).until(() -> true);
        partner.reportsHang = false;
        partner.response.complete(null);
        await().until(() -> partner.audits.get() > 0);
        assertThat(kit.members().getFirst().bean(HubSchedules.class).stats())
            .filteredOn((it) -> it.name().equals("audit"))
            .singleElement()
            .matches((audit) -> audit.runs(ScheduleState.Outcome.FAILED) == 0, "has waited instead of failing");
    }

    @Test
    void eventsWaitOutsideTheMailboxAndKeepTheirOrder() {
        List<ListenerApi> listeners = IntStream.range(0, 20)
            .mapToObj((i) -> kit.hub().entity(ListenerApi.class, "l" + i))
            .toList();
        listeners.forEach(ListenerApi::received);

        Stream.of("a", "b", "c").map(Notice::new).forEach(kit.members().getFirst().context()::publishEvent);

        // Longer than the timeout of the pool.
        await().during(Duration.ofMillis(2000)).until(() -> partner.waiting.get() == POOL / 2);
        assertThat(IntStream.range(0, 20)
            .parallel()
            .filter((i) -> !partner.callers.contains("l" + i))
            .mapToObj(listeners::get)).hasSize(15).allMatch((listener) -> listener.received().isEmpty());
        partner.response.complete(null);
        await().untilAsserted(() -> assertThat(listeners).extracting(ListenerApi::received).containsOnly("abc"));
    }

    @Test
    void workThatHoldsNoConnectionWhileItWaitsIsNotLimited() {
        IntStream.range(0, 60).forEach((i) -> send("outside-" + i, OrderApi::betweenTransactions));
        await().until(() -> partner.waiting.get() == 60);
        partner.response.complete(null);
        await().until(() -> partner.completed.get() == 60);
    }

    private static int activeConnections() {
        return kit.members().getFirst().bean(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections();
    }

    private static OrderApi order(String id) {
        return kit.hub().entity(OrderApi.class, id);
    }

    private static void send(String id, HubMessage.Call<OrderApi> call) {
        kit.hub().send(HubMessage.toEntity(OrderApi.class, id, call));
    }

    enum Work {

        TRANSACTIONAL((id) -> send(id, OrderApi::transactional)), TEMPLATE((id) -> send(id, OrderApi::template)),
        REQUIRES_NEW((id) -> send(id, OrderApi::requiresNew)), STATEMENT((id) -> send(id, OrderApi::statement)),
        ALARM((id) -> order(id).remind());

        @SuppressWarnings("ImmutableEnumChecker")
        private final Consumer<String> start;

        Work(Consumer<String> start) {
            this.start = start;
        }

    }

    public interface OrderApi {

        void transactional();

        void template();

        void requiresNew();

        void statement();

        void betweenTransactions();

        void remind();

        void read();

    }

    public interface InvoiceApi {

        void book();

        boolean isBooked();

    }

    static class Partner {

        final AtomicInteger waiting = new AtomicInteger();

        final AtomicInteger completed = new AtomicInteger();

        final Set<String> callers = ConcurrentHashMap.newKeySet();

        final JdbcTemplate jdbc;

        final TransactionTemplate newTransaction;

        volatile CompletableFuture<@Nullable Void> response = new CompletableFuture<>();

        volatile boolean reportsHang;

        volatile boolean auditDue;

        final AtomicInteger audits = new AtomicInteger();

        Partner(JdbcTemplate jdbc, PlatformTransactionManager manager) {
            this.jdbc = jdbc;
            this.newTransaction = new TransactionTemplate(manager);
            this.newTransaction.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        }

        int call(String caller) {
            this.callers.add(caller);
            this.waiting.incrementAndGet();
            this.response.join();
            int count = this.completed.incrementAndGet();
            this.waiting.decrementAndGet();
            return count;
        }

        @HubScheduled(name = "report-0", fixedDelay = "300ms")
        @HubScheduled(name = "report-1", fixedDelay = "300ms")
        @HubScheduled(name = "report-2", fixedDelay = "300ms")
        @HubScheduled(name = "report-3", fixedDelay = "300ms")
        @HubScheduled(name = "report-4", fixedDelay = "300ms")
        @HubScheduled(name = "report-5", fixedDelay = "300ms")
        @HubScheduled(name = "report-6", fixedDelay = "300ms")
        @HubScheduled(name = "report-7", fixedDelay = "300ms")
        @HubScheduled(name = "report-8", fixedDelay = "300ms")
        @HubScheduled(name = "report-9", fixedDelay = "300ms")
        void report() {
            if (this.reportsHang) {
                this.newTransaction.execute((_) -> call("report"));
            }
        }

    }

    static class Audit {

        private final Partner partner;

        Audit(Partner partner) {
            this.partner = partner;
        }

        @Transactional
        @HubScheduled(name = "audit", fixedDelay = "300ms")
        public void audit() {
            if (this.partner.auditDue) {
                this.partner.audits.incrementAndGet();
            }
        }

    }

    record Notice(String text) {
    }

    public interface ListenerApi {

        String received();

    }

    @HubProcess(value = "listener", idleTimeout = "10m")
    static class Listener implements ListenerApi {

        private final String id;

        private final State<String> state;

        private final Partner partner;

        Listener(ChildContext<?> child, State<String> state, Partner partner) {
            this.id = child.entityId();
            this.state = state;
            this.partner = partner;
        }

        @Transactional
        @EventListener
        public void on(Notice notice) {
            this.partner.call(this.id);
            this.state.set(received() + notice.text());
        }

        @Override
        public String received() {
            return this.state.orElse("");
        }

    }

    @HubProcess(value = "order", idleTimeout = "10m")
    static class Order implements OrderApi, AlarmListener {

        private final ChildContext<?> child;

        private final State<Integer> state;

        private final Partner partner;

        Order(ChildContext<?> child, State<Integer> state, Partner partner) {
            this.child = child;
            this.state = state;
            this.partner = partner;
        }

        private int callPartner() {
            return this.partner.call(this.child.key().value());
        }

        @Override
        @Transactional
        public void transactional() {
            this.state.set(callPartner());
        }

        @Override
        public void template() {
            this.partner.newTransaction.executeWithoutResult((_) -> this.state.set(callPartner()));
        }

        @Override
        @Transactional
        public void requiresNew() {
            this.partner.newTransaction.execute((_) -> callPartner());
        }

        @Override
        public void statement() {
            this.partner.jdbc.execute((ConnectionCallback<Integer>) (_) -> callPartner());
        }

        @Override
        public void betweenTransactions() {
            this.partner.jdbc.execute("select 1");
            int result = callPartner();
            this.partner.newTransaction.executeWithoutResult((_) -> this.state.set(result));
        }

        @Override
        public void remind() {
            this.child.setAlarm(Instant.now());
        }

        @Override
        @Transactional
        public void onAlarm() {
            this.state.set(callPartner());
        }

        @Override
        @Transactional
        public void read() {
        }

    }

    @HubProcess(value = "invoice", idleTimeout = "10m")
    static class Invoice implements InvoiceApi {

        private final State<Boolean> booked;

        Invoice(State<Boolean> booked) {
            this.booked = booked;
        }

        @Override
        @Transactional
        public void book() {
            this.booked.set(true);
        }

        @Override
        public boolean isBooked() {
            return this.booked.orElse(false);
        }

    }

    @EnableAutoConfiguration
    @Import({ Partner.class, Order.class, Invoice.class, Audit.class, Listener.class })
    static class Application {

    }

}
