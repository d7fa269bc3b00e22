package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildStateException;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.MessagePostponedException;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** What a thread that the hub does not know may do with a child's state. */
@Tag("transactions")
@Tag("messages")
@Tag("extended")
class ClientThreadClusterTest {

    private static final Map<String, State<Long>> states = new ConcurrentHashMap<>();

    private static TestDatabase database;

    private static TestApplications applications;

    private static ProcessHubTemplate hub;

    private static TransactionTemplate transactions;

    @BeforeAll
    static void start() {
        database = TestDatabase.postgres();
        applications = TestApplications.withPreset(database.url(), "processhub.durability.initialize-schema=always");
        ConfigurableApplicationContext context = applications.start(Application.class);
        hub = context.getBean(ProcessHubTemplate.class);
        transactions = context.getBean(TransactionTemplate.class);
    }

    @AfterAll
    static void stop() {
        applications.close();
        database.close();
    }

    /** The first reading is postponed, so that the second could overtake it. */
    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void messagesKeepTheirOrderAcrossClientThreads(boolean sendsFirst) {
        String id = "order-" + sendsFirst;
        State<Long> state = stateOf(id);
        Bill.unavailable = true;
        for (long reading : List.of(500L, 30L)) {
            onClientThread((_) -> {
                if (sendsFirst) {
                    charge(id, reading);
                }
                state.update(0L, (total) -> total + reading);
                if (!sendsFirst) {
                    charge(id, reading);
                }
            });
        }
        List<String> senders = senders(id);
        Bill.unavailable = false;

        await().until(() -> hub.entity(BillApi.class, id).charges().size() == 2);
        assertThat(hub.entity(BillApi.class, id).charges()).containsExactly(500L, 30L);
        assertThat(senders).hasSize(2).containsOnly("@entity/meter/" + id);
    }

    @Test
    void earlierMessagesFollowWhatTheChildHasCommittedMeanwhile() {
        State<Long> state = stateOf("late");
        Bill.unavailable = true;
        onClientThread((_) -> {
            charge("late", 2);
            onClientThread((_) -> {
                state.update(0L, (_) -> 1L);
                charge("late", 1);
            });
            state.update(0L, (_) -> 2L);
            charge("late", 3);
        });
        Bill.unavailable = false;

        await().until(() -> hub.entity(BillApi.class, "late").charges().size() == 3);
        assertThat(hub.entity(BillApi.class, "late").charges()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void withdrawnMessagesStayWithdrawn() {
        State<Long> state = stateOf("undone");
        onClientThread((status) -> {
            charge("undone", 1);
            Object savepoint = status.createSavepoint();
            charge("undone", -1);
            status.rollbackToSavepoint(savepoint);
            hub.send(HubMessage.toEntity(BillApi.class, "undone", (bill) -> bill.charge(-2)).named("fee"));
            hub.cancelMessage(BillApi.class, "undone", "fee");
            hub.send(HubMessage.toEntity(BillApi.class, "undone", (bill) -> bill.charge(2)).named("tax"));
            state.update(0L, (_) -> 1L);
            charge("undone", 3);
        });

        await().until(() -> hub.entity(BillApi.class, "undone").charges().contains(3L));
        assertThat(hub.entity(BillApi.class, "undone").charges()).containsExactly(1L, 2L, 3L);
    }

    @Test
    void threadThatHasNotReadTheStateCannotSetIt() {
        MeterApi meter = hub.entity(MeterApi.class, "blind");
        long read = meter.add(0);
        meter.add(100);

        assertThatThrownBy(() -> get(
                CompletableFuture.runAsync(() -> states.get("blind").set(read + 1), Thread::startVirtualThread)))
            .cause()
            .isInstanceOf(ChildStateException.class)
            .hasMessageContainingAll("State.update", "ChildContext.self");
        assertThat(meter.add(0)).isEqualTo(100);
    }

    private static State<Long> stateOf(String id) {
        hub.entity(MeterApi.class, id).add(0);
        return states.get(id);
    }

    private static List<String> senders(String id) {
        return database.jdbc()
            .queryForList("select sender from processhub_message where receiver = ?", String.class,
                    "@entity/bill/" + id);
    }

    private static void charge(String id, long amount) {
        hub.send(HubMessage.toEntity(BillApi.class, id, (bill) -> bill.charge(amount)));
    }

    private static void onClientThread(Consumer<TransactionStatus> work) {
        get(CompletableFuture.runAsync(() -> transactions.executeWithoutResult(work), Thread::startVirtualThread));
    }

    interface MeterApi {

        long add(long amount);

    }

    interface BillApi {

        void charge(long amount);

        List<Long> charges();

    }

    @HubEntity("meter")
    static class Meter implements MeterApi {

        private final State<Long> total;

        Meter(State<Long> total, ChildContext<Void> child) {
            this.total = total;
            states.put(child.entityId(), total);
        }

        @Override
        public long add(long amount) {
            return this.total.update(0L, (before) -> before + amount);
        }

    }

    @HubEntity("bill")
    static class Bill implements BillApi {

        static volatile boolean unavailable;

        private final State<List<Long>> charges;

        Bill(State<List<Long>> charges) {
            this.charges = charges;
        }

        @Override
        public void charge(long amount) {
            if (unavailable) {
                throw new MessagePostponedException(Duration.ofMillis(500));
            }
            this.charges.orElse(new ArrayList<>()).add(amount);
        }

        @Override
        public List<Long> charges() {
            return this.charges.orElse(List.of());
        }

    }

    @EnableAutoConfiguration
    @Import({ TestApplications.Database.class, Meter.class, Bill.class })
    static class Application {

    }

}
