package io.processhub.internal.execution.call;

import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.processhub.ChildCallException;
import io.processhub.ChildCallException.Reason;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/**
 * Tests that a child receives the same polymorphic messages from local and remote
 * callers.
 */
@Tag("calls")
@Tag("state")
@Tag("variation")
class PolymorphicMessagesClusterTest {

    @AutoClose
    private static final TestHubs HUBS = new TestHubs();

    private static final List<String> IDS = IntStream.range(0, 40).mapToObj((i) -> "c" + i).toList();

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    sealed interface Order {

    }

    record Buy(int pieces) implements Order {
    }

    record Sell(int pieces) implements Order {
    }

    /** Jackson also calls {@code getLength()}, which can throw. */
    record Span(@Nullable Integer from, int to) {

        public int getLength() {
            return this.to - Objects.requireNonNull(this.from, "from");
        }

    }

    interface ClerkApi {

        List<Order> opposite(List<Order> orders);

        CompletableFuture<List<Order>> later(List<Order> orders);

        String classOf(Object anything);

        int to(Span span);

    }

    private record Clerk(
            TestChildTypes workers) implements ChildProcess<@Nullable Object>, MessageReceiver<Order>, ClerkApi {

        @Override
        public void run(ChildContext<@Nullable Object> child) throws Exception {
            this.workers.runTracked(child, () -> Thread.sleep(Long.MAX_VALUE));
        }

        @Override
        public Order receive(Order order) {
            return switch (order) {
                case Buy buy -> new Sell(buy.pieces());
                case Sell sell -> new Buy(sell.pieces());
            };
        }

        @Override
        public List<Order> opposite(List<Order> orders) {
            return orders.stream().map(this::receive).toList();
        }

        @Override
        public CompletableFuture<List<Order>> later(List<Order> orders) {
            return CompletableFuture.supplyAsync(() -> opposite(orders));
        }

        @Override
        public String classOf(Object anything) {
            return anything.getClass().getSimpleName();
        }

        @Override
        public int to(Span span) {
            return span.to();
        }

    }

    @BeforeAll
    static void twoMembersWithChildren() throws Exception {
        for (int i = 0; i < 2; i++) {
            HUBS.join("clerk", (workers) -> new Clerk(workers));
        }
        HUBS.members().getFirst().startAll("c", "clerk", IDS.size());
        assertThat(new HashSet<>(HUBS.awaitRunning(IDS.size()).values())).as("on both members").hasSize(2);
    }

    private static ProcessHubTemplate hub() {
        return HUBS.members().getFirst().template;
    }

    @Test
    void sealedRecordsKeepTheirTypeInCalls() throws Exception {
        for (String id : IDS) {
            assertThat(hub().ask(id, new Buy(3), Order.class).get(30, TimeUnit.SECONDS)).isEqualTo(new Sell(3));
            ClerkApi clerk = hub().client(ClerkApi.class, id);
            assertThat(clerk.opposite(List.of(new Buy(1), new Sell(2)))).containsExactly(new Sell(1), new Buy(2));
            assertThat(clerk.later(List.of(new Sell(4))).get(30, TimeUnit.SECONDS)).containsExactly(new Buy(4));
        }
    }

    @Test
    void sealedRecordsKeepTheirTypeInState() throws Exception {
        Type orders = ResolvableType.forClassWithGenerics(List.class, Order.class).getType();
        JsonStateSerializer serializer = new JsonStateSerializer(ValueJson.PLAIN);
        List<Order> state = List.of(new Buy(1), new Sell(2));
        assertThat(serializer.deserialize(serializer.serialize(state, orders), orders)).isEqualTo(state);
    }

    @Test
    void objectParameterIsSameForLocalAndRemoteCalls() {
        assertThat(IDS).extracting((id) -> hub().client(ClerkApi.class, id).classOf(new Buy(1)))
            .containsOnly("LinkedHashMap");
        assertThat(IDS).extracting((id) -> hub().client(ClerkApi.class, id).classOf(1L)).containsOnly("Integer");
    }

    @Test
    void unserializableArgumentDoesNotBlockNextCall() {
        for (String id : IDS) {
            ClerkApi clerk = hub().client(ClerkApi.class, id);
            assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> clerk.to(new Span(null, 5)))
                .satisfies((ex) -> assertThat(ex.reason()).isEqualTo(Reason.NOT_SERIALIZABLE));
            assertThat(clerk.to(new Span(1, 5))).isEqualTo(5);
        }
    }

}
