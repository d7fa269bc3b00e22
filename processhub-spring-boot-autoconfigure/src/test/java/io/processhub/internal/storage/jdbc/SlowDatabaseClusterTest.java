package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubScheduled;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.Counters;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Every response of the database is late, and all work continues at a lower speed. */
@Tag("database")
@Tag("messages")
@Tag("entities")
@Tag("schedules")
@Tag("extended")
class SlowDatabaseClusterTest {

    private static final int CALLERS = 3;

    private static final Queue<String> activations = new ConcurrentLinkedQueue<>();

    private static final Set<String> notified = ConcurrentHashMap.newKeySet();

    private static final AtomicInteger runs = new AtomicInteger();

    private static final Phaser meeting = new Phaser(2);

    private final TestDatabase database = TestDatabase.postgres();

    private final DatabaseEndpoint endpoint = new DatabaseEndpoint(this.database.url());

    private final TestApplications cluster = TestApplications.withPreset(this.endpoint.url(),
            "processhub.durability.initialize-schema=always", "processhub.lease-duration=1s");

    SlowDatabaseClusterTest() throws IOException {
        activations.clear();
        notified.clear();
    }

    @AfterEach
    void close() throws IOException {
        this.endpoint.delayResponses(Duration.ZERO);
        this.cluster.close();
        this.endpoint.close();
        this.database.close();
    }

    @Test
    void allWorkContinuesOnTheSameConnections() {
        allWorkContinues(1200, 1);
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "50,1", "300,1", "600,1", "2000,1", "50,3", "300,3", "600,3", "1200,3", "2000,3" })
    @Tag("weekly")
    void allWorkContinues(long millis, int members) {
        List<ProcessHubTemplate> hubs = this.cluster.startAll(members, Application.class);
        awaitJoined(hubs);
        call(hubs, 1);
        List<Long> before = sessions();
        int opened = this.endpoint.connections();
        Instant begin = Instant.now();
        this.endpoint.delayResponses(Duration.ofMillis(millis));

        int scheduled = runs.get();
        hubs.getFirst().entity(TaskApi.class, "alarm").remind();
        hubs.getLast().send(message("delayed").after(Duration.ofSeconds(1)));
        call(hubs, 3);
        await().until(() -> notified.containsAll(Set.of("alarm", "delayed")) && runs.get() > scheduled + 1);

        assertThat(activations).as("activations").doesNotHaveDuplicates();
        CallOptions hasty = CallOptions.defaults().withTimeout(Duration.ofMillis(100));
        if (millis >= 300) {
            assertThatThrownBy(() -> hubs.getFirst().entity(TaskApi.class, "called0", hasty).increment())
                .hasMessageContaining("the database currently takes");
        }
        // Each member checks the database's name on a new connection every 10 s.
        assertThat(before).filteredOn((session) -> !sessions().contains(session))
            .as("closed sessions")
            .hasSizeLessThanOrEqualTo(members);
        assertThat(this.endpoint.connections() - opened).as("new sessions")
            .isLessThanOrEqualTo(members * (5 + (int) Duration.between(begin, Instant.now()).toSeconds() / 10));
    }

    @Tag("long")
    @Test
    @Tag("weekly")
    void firstCallsSucceedBesideMessagesAndAlarmsWithTwelveConnections() throws InterruptedException {
        ProcessHubTemplate hub = this.cluster.startAll(1, Application.class, "processhub.durability.connections=12")
            .getFirst();
        call(List.of(hub), 1);
        await().until(() -> runs.get() > 1);
        this.endpoint.delayResponses(Duration.ofSeconds(2));
        List<CompletableFuture<Void>> calls = new ArrayList<>();
        for (int i = 0; i < 45; i++) {
            String id = String.valueOf(i);
            Stream.<Runnable>of(() -> hub.entity(TaskApi.class, "new" + id).increment(),
                    () -> hub.entity(TaskApi.class, "alarm" + id).remind(), () -> hub.send(message("receiver" + id)))
                .forEach((work) -> calls.add(CompletableFuture.runAsync(work, Thread::startVirtualThread)));
            Thread.sleep(1000);
        }
        await().until(() -> calls.stream().allMatch(CompletableFuture::isDone));
        assertThat(calls.stream().filter(CompletableFuture::isCompletedExceptionally).count()).as("failed calls")
            .isZero();
    }

    /**
     * One second is the longest supported response time. A commit with a key takes eight
     * round trips on MySQL, so the manual recommends a longer timeout there.
     */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "postgres,1,10", "postgres,3,10", "mysql,3,30" })
    void noCallFailsAtOneSecond(String vendor, int members, int timeoutSeconds) throws IOException {
        try (TestDatabase server = vendor.equals("mysql") ? TestDatabase.mySql() : TestDatabase.postgres();
                DatabaseEndpoint slow = new DatabaseEndpoint(server.url());
                TestApplications applications = TestApplications.withPreset(slow.url(),
                        "processhub.durability.initialize-schema=always", "processhub.lease-duration=1s")) {
            server.jdbc().execute("create table item (amount int)");
            List<ProcessHubTemplate> hubs = applications.startAll(members, Transactions.class);
            awaitJoined(hubs);
            List<Customer> customers = IntStream.range(0, 4).mapToObj((i) -> new Customer(i % 2 == 0, i < 2)).toList();
            // Activating the entity or identifying a connection can exceed the timeout.
            List<CompletableFuture<Void>> first = customers.stream()
                .filter(Customer::transactional)
                .map((customer) -> hubs.getFirst().entity(OrderApi.class, customer.toString()))
                .map((order) -> CompletableFuture.runAsync(order::meetAnother, Thread::startVirtualThread))
                .toList();
            first.forEach(CompletableFuture::join);
            slow.delayResponses(Duration.ofSeconds(1));

            CallOptions options = CallOptions.defaults().withTimeout(Duration.ofSeconds(timeoutSeconds));
            List<CompletableFuture<Void>> callers = IntStream.range(0, customers.size())
                .mapToObj((i) -> CompletableFuture.runAsync(
                        () -> customers.get(i).addItems(hubs.get(i % members), options), Thread::startVirtualThread))
                .toList();

            assertThat(callers).allSatisfy((caller) -> assertThat(caller).succeedsWithin(TestApplications.LONG));
            slow.delayResponses(Duration.ZERO);
        }
    }

    private record Customer(boolean keyed, boolean transactional) {

        void addItems(ProcessHubTemplate hub, CallOptions options) {
            for (int i = 1; i <= 4; i++) {
                OrderApi order = hub.entity(OrderApi.class, toString(),
                        this.keyed ? options.withIdempotencyKey("item-" + i) : options);
                long begin = System.nanoTime();
                assertThat(this.transactional ? order.addWithRow() : order.add()).isEqualTo(i);
                System.out.println(this + " waited " + Duration.ofNanos(System.nanoTime() - begin).toMillis() + " ms");
            }
        }

    }

    /** A join that is not complete would move entities later. */
    private static void awaitJoined(List<ProcessHubTemplate> hubs) {
        await().until(() -> hubs.stream()
            .allMatch(
                    (hub) -> hub.quorum().required() == hubs.size() && hub.members().stream().allMatch(Member::isUp)));
    }

    /** In the second case, a login takes longer than its timeout. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({ "2000,9s", "500,1400ms" })
    void aMemberStartsOnASlowDatabase(long millis, String timeLimit) {
        this.cluster.startAll(1, Application.class);
        this.cluster.close();
        this.endpoint.delayResponses(Duration.ofMillis(millis));

        List<ProcessHubTemplate> hubs = this.cluster.startAll(1, Application.class,
                "processhub.durability.initialize-schema=never", "processhub.durability.time-limit=" + timeLimit);

        call(hubs, 3);
        assertThat(activations).doesNotHaveDuplicates();
    }

    @Test
    void aWriteOfSeveralStatementsMayOutlastTheDefaultSaveTimeout() {
        writeWithNamedMessages(
                this.cluster.startHub(Application.class, "processhub.cluster.silence-timeout=5s",
                        "processhub.partition-tolerance.database.lone-outage=1m"),
                this.endpoint, Duration.ofMillis(1250));
    }

    @Tag("long")
    @Test
    @Tag("weekly")
    void aWriteOfSeveralStatementsSucceedsOnMySqlAtTwoSeconds() throws IOException {
        try (TestDatabase mySql = TestDatabase.mySql();
                DatabaseEndpoint slow = new DatabaseEndpoint(mySql.url());
                TestApplications members = TestApplications.withPreset(slow.url(),
                        "processhub.durability.initialize-schema=always")) {
            writeWithNamedMessages(members.startHub(Application.class), slow, Duration.ofSeconds(2));
        }
    }

    private static void writeWithNamedMessages(ProcessHubTemplate hub, DatabaseEndpoint endpoint, Duration latency) {
        CallOptions patient = CallOptions.defaults().withTimeout(TestApplications.LONG);
        hub.entity(TaskApi.class, "sender", patient).plan();
        endpoint.delayResponses(latency);
        hub.entity(TaskApi.class, "sender", patient.withIdempotencyKey("key")).plan();
        assertThat(activations).containsExactly("sender");
        endpoint.delayResponses(Duration.ZERO);
    }

    @Test
    void manyDelayedMessagesAreDelivered() {
        ProcessHubTemplate hub = this.cluster.startAll(1, Application.class).getFirst();
        Instant due = Instant.now().plus(Duration.ofHours(1));
        IntStream.range(0, 200).forEach((i) -> hub.send(message("r" + i).at(due)));
        this.endpoint.delayResponses(Duration.ofMillis(550));

        this.database.jdbc().update("update PROCESSHUB_MESSAGE set due_at = sent_at, ready_at = sent_at");

        await().atMost(Duration.ofMinutes(1)).until(() -> !notified.isEmpty());
        await().until(() -> notified.size() == 200);
    }

    @Tag("long")
    @Test
    void aMessageReachesAnEntityThatIsPassivatedDuringEachReadOfItsInbox() {
        ProcessHubTemplate hub = this.cluster.startHub(Application.class);
        this.endpoint.delayResponses(Duration.ofMillis(1800));
        hub.entity(BriefApi.class, "brief", CallOptions.defaults().withTimeout(TestApplications.LONG)).remind();
        await().until(() -> notified.contains("brief"));
    }

    @Test
    void theBeginningOfATransactionDoesNotCountTowardAReceiversTimeout() {
        ProcessHubTemplate hub = this.cluster.startHub(Transactions.class,
                "processhub.messages.receivers.order.timeout=1s", "processhub.messages.receivers.order.max-attempts=1");
        this.endpoint.delayResponses(Duration.ofMillis(600));
        hub.send(OrderApi.class, "1", OrderApi::place);
        await().until(() -> !notified.isEmpty() || this.database.jdbc()
            .queryForList("select status from PROCESSHUB_MESSAGE", String.class)
            .contains("DEAD"));
        assertThat(notified).containsExactly("placed");
    }

    private static HubMessage message(String receiver) {
        return HubMessage.toEntity(TaskApi.class, receiver, TaskApi::notice);
    }

    private static void call(List<ProcessHubTemplate> hubs, int times) {
        IntStream.range(0, CALLERS)
            .mapToObj((i) -> CompletableFuture.runAsync(
                    () -> IntStream.range(0, times)
                        .forEach((_) -> hubs.get(i % hubs.size()).entity(TaskApi.class, "called" + i).increment()),
                    Thread::startVirtualThread))
            .toList()
            .forEach(CompletableFuture::join);
    }

    private List<Long> sessions() {
        return this.database.jdbc()
            .queryForList("select pid from pg_stat_activity where datname = current_database()"
                    + " and pid <> pg_backend_pid() and query not like '%pg_stat_activity where datname%'"
                    + " and backend_type = 'client backend'", Long.class);
    }

    interface TaskApi {

        void increment();

        void remind();

        void plan();

        void notice();

    }

    @HubEntity(value = "task", idleTimeout = "10m")
    static class Task implements TaskApi, AlarmListener {

        private final State<Integer> count;

        private final ChildContext<Void> child;

        private final ProcessHubTemplate hub;

        Task(State<Integer> count, ChildContext<Void> child, ProcessHubTemplate hub) {
            this.hub = hub;
            this.count = count;
            this.child = child;
            activations.add(child.entityId());
        }

        @Override
        public void increment() {
            this.count.set(this.count.orElse(0) + 1);
        }

        @Override
        public void remind() {
            this.child.setAlarm(Instant.now().plusSeconds(1));
        }

        @Override
        public void plan() {
            increment();
            List.of("first", "second")
                .forEach((name) -> this.hub.send(message(name).named(name).after(Duration.ofHours(1))));
        }

        @Override
        public void onAlarm() {
            notice();
        }

        @Override
        public void notice() {
            increment();
            notified.add(this.child.entityId());
        }

    }

    interface BriefApi {

        void remind();

        void notice();

    }

    /** Becomes idle sooner than the database responds, and takes longer to end. */
    @HubEntity(value = "brief", idleTimeout = "100ms")
    record Brief(ProcessHubTemplate hub) implements BriefApi, DisposableBean {
        @Override
        public void remind() {
            this.hub.send(BriefApi.class, "brief", BriefApi::notice);
        }

        @Override
        public void notice() {
            notified.add("brief");
        }

        @Override
        public void destroy() throws InterruptedException {
            Thread.sleep(notified.contains("brief") ? 0 : 8000);
        }

    }

    interface OrderApi {

        void place();

        void meetAnother();

        int add();

        int addWithRow();

    }

    @HubEntity("order")
    static class Order implements OrderApi {

        private final State<Integer> count;

        private final TransactionTemplate transactions;

        private final JdbcTemplate jdbc;

        Order(State<Integer> count, TransactionTemplate transactions, DataSource database) {
            this.count = count;
            this.transactions = transactions;
            this.jdbc = new JdbcTemplate(database);
        }

        @Override
        public int add() {
            this.count.set(this.count.orElse(0) + 1);
            return this.count.get();
        }

        @Override
        @Transactional
        public int addWithRow() {
            this.jdbc.update("insert into item values (1)");
            return add();
        }

        /** Hold a connection until another transaction holds a second one. */
        @Override
        @Transactional
        public void meetAnother() {
            meeting.arriveAndAwaitAdvance();
        }

        @Override
        public void place() {
            this.transactions
                .executeWithoutResult((_) -> notified.add(Thread.interrupted() ? "interrupted" : "placed"));
        }

    }

    @Import(Order.class)
    @ImportAutoConfiguration({ DataSourceTransactionManagerAutoConfiguration.class,
            TransactionAutoConfiguration.class })
    static class Transactions extends Counters.Worker {

    }

    static class Report {

        @HubScheduled(name = "report", fixedDelay = "1s")
        void run() {
            runs.incrementAndGet();
        }

    }

    @Import({ Task.class, Brief.class, Report.class })
    static class Application extends Counters.Worker {

    }

}
