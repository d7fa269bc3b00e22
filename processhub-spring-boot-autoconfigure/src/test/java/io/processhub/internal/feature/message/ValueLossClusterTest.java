package io.processhub.internal.feature.message;

import java.lang.reflect.Type;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.execution.mailbox.IncomingArguments;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests that a value arrives whole or is rejected, on every path. */
@Tag("state")
@Tag("messages")
@Tag("calls")
@Tag("upgrades")
class ValueLossClusterTest {

    @AutoClose
    private static final ClusterTestKit kit = TestApplications.kit(Application.class)
        .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                "processhub.messages.max-attempts=1")
        .start(1);

    private final String id = FixedPlacement.id();

    private final ProcessHubTemplate hub = kit.hub();

    private final Till till = this.hub.entity(Till.class, this.id);

    private final JdbcTemplate jdbc = kit.members().getFirst().bean(JdbcTemplate.class);

    static Stream<Cart> lossy() {
        Cart hidden = new Cart();
        hidden.items().add("book");
        return Stream.of(hidden, new GiftCart());
    }

    private HubMessage charge(long cents) {
        return HubMessage.toEntity(Till.class, this.id, (to) -> to.charge(new Charge(cents)));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void argumentOfACallIsRejected(Cart cart) {
        assertThatThrownBy(() -> this.till.take(List.of(cart))).hasMessageContaining("would be read back");
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void argumentOfAMessageOrCompensationIsRejected(Cart cart) {
        HubMessage message = HubMessage.toEntity(Till.class, this.id, (to) -> to.take(List.of(cart)));
        assertThatThrownBy(() -> this.hub.send(message)).hasMessageContaining("would be read back");
        assertThatThrownBy(() -> this.hub.send(charge(1).onFailure(message)))
            .hasMessageContaining("would be read back");
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void argumentOfAskIsRejected(Cart cart) {
        this.hub.start(ChildSpec.of(this.id, "packer", new Cart())).join().orThrow();
        assertThat(this.hub.ask(this.id, new Cart(), String.class).join()).isEqualTo("ada");
        assertThatThrownBy(() -> this.hub.ask(this.id, cart, String.class).join())
            .hasMessageFindingMatch("items|greeting");
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void argumentOfAChildIsRejected(Cart cart) {
        assertThatThrownBy(() -> this.hub.start(ChildSpec.of(this.id, "packer", cart)).join().orThrow())
            .hasMessageContaining("would be read back");
    }

    @Test
    void changeInPlaceToAHiddenFieldOfAStateIsRejected() {
        Shopper shopper = this.hub.entity(Shopper.class, this.id);
        assertThatThrownBy(() -> shopper.add("book")).hasMessageContaining("state.items");
        shopper.open();
        assertThatThrownBy(() -> shopper.add("book")).hasMessageContaining("state.items");
    }

    @Test
    void discardedResultOfAMessageIsNotChecked() {
        String message = this.hub.send(HubMessage.toEntity(Till.class, this.id, Till::gift));
        await().until(() -> this.jdbc
            .queryForList("select id from PROCESSHUB_MESSAGE where id = ? and status = 'PENDING'", message)
            .isEmpty());
        assertThat(this.jdbc.queryForList("select last_error from PROCESSHUB_MESSAGE where id = ?", message)).isEmpty();
    }

    @Test
    void dateCannotHoldTheMicrosecondsOfATimestamp() {
        Timestamp precise = Timestamp.from(Instant.EPOCH.plusNanos(1000));
        assertThatThrownBy(() -> this.till.close(precise)).hasMessageContaining("would be read back");
        this.till.close(Timestamp.from(Instant.EPOCH));
    }

    @Test
    void replyIsRejected() {
        assertThatThrownBy(this.till::gift).hasMessageContaining("would be read back");
        assertThatThrownBy(this.hub.entity(Till.class, this.id, CallOptions.idempotent("key"))::gift)
            .hasMessageContaining("would be read back");
    }

    @Test
    void businessExceptionIsNotCopiedInPart() {
        assertThatThrownBy(this.till::refuse).isInstanceOf(ChildCallException.class);
    }

    @Test
    void valuesThatOnlyChangeTheirClassAreAccepted() {
        this.till.take(Set.of(new Cart()));
        assertThat(this.till
            .echo(Map.of("day", DayOfWeek.MONDAY, "at", Instant.EPOCH, "cart", new Cart(), "set", Set.of(1L))))
            .isEqualTo(Map.of("day", "MONDAY", "at", "1970-01-01T00:00:00Z", "cart", Map.of("owner", "ada"), "set",
                    List.of(1)));
    }

    @Tag("extended")
    @ParameterizedTest
    @ValueSource(strings = { "[{'amount':500}]", "[{'cents':500,'tip':1}]", "[{'cents':500.5}]", "[{'cents':'many'}]" })
    void messageOfAnotherVersionStaysStoredUntilItCanBeRead(String args) {
        String message = this.hub.send(charge(500).after(Duration.ofDays(1)).onFailure(charge(-1)));
        String update = "update PROCESSHUB_MESSAGE set args = ?, due_at = 0, ready_at = 0, poll_at = 0, retry_at = 0 where id = ?";
        this.jdbc.update(update, args.replace('\'', '"'), message);
        await().until(() -> this.jdbc
            .queryForList("select id from PROCESSHUB_MESSAGE where id = ? and last_error is null", message)
            .isEmpty());
        assertThat(this.jdbc.queryForList(
                "select last_error from PROCESSHUB_MESSAGE where id = ? and status = 'PENDING' and attempts = 0",
                String.class, message))
            .singleElement()
            .asString()
            .contains("arguments do not match");
        this.jdbc.update(update, "[{\"cents\":500}]", message);
        await().until(() -> this.till.charge(new Charge(0)) == 500);
    }

    @Test
    void computedValueIsNotStoredInAMessage() {
        assertThat(this.jdbc.queryForObject("select args from PROCESSHUB_MESSAGE where id = ?", String.class,
                this.hub.send(charge(5).after(Duration.ofDays(1)))))
            .isEqualTo("[{\"cents\":5}]");
    }

    @Test
    void callOrReplyOfAnotherVersionMayAddOrLackAFieldButNotRenameIt() {
        Function<String, Object> argument = (
                json) -> new IncomingArguments.Serialized("[" + json + "]", ValueJson.PLAIN)
                    .values(new Type[] { Charge.class })[0];
        for (Function<String, Object> read : List.of(argument, (json) -> ValueJson.PLAIN.read(json, Charge.class))) {
            assertThat(read.apply("{\"cents\":5,\"tip\":1}")).isEqualTo(new Charge(5));
            assertThat(read.apply("{}")).isEqualTo(new Charge(0));
            assertThatThrownBy(() -> read.apply("{\"amount\":5}")).hasMessageContaining("amount");
        }
    }

    static class Cart {

        public String owner = "ada";

        private final List<String> items = new ArrayList<>();

        List<String> items() {
            return this.items;
        }

    }

    static class GiftCart extends Cart {

        public String greeting = "hello";

    }

    static class Refused extends RuntimeException {

        final Cart cart = new GiftCart();

    }

    record Charge(long cents) {
        public boolean isRefund() {
            return this.cents < 0;
        }
    }

    interface Till {

        long charge(Charge charge);

        void take(Collection<Cart> carts);

        Object echo(Map<String, Object> values);

        Cart gift();

        void refuse() throws Refused;

        default void close(Date time) {
        }

    }

    @HubProcess(value = "till", idleTimeout = "10m")
    record TillEntity(State<Long> total) implements Till {
        @Override
        public long charge(Charge charge) {
            return this.total.update(0L, (old) -> old + charge.cents());
        }

        @Override
        public void take(Collection<Cart> carts) {
        }

        @Override
        public Object echo(Map<String, Object> values) {
            return values;
        }

        @Override
        public Cart gift() {
            return new GiftCart();
        }

        @Override
        public void refuse() {
            throw new Refused();
        }
    }

    interface Shopper {

        void open();

        void add(String item);

    }

    @HubProcess(value = "shopper", idleTimeout = "10m")
    record ShopperEntity(State<Cart> cart) implements Shopper {
        @Override
        public void open() {
            this.cart.set(new Cart());
        }

        @Override
        public void add(String item) {
            this.cart.orElse(new Cart()).items().add(item);
        }
    }

    @HubProcess("packer")
    record Packer(ChildContext<Cart> child) implements MessageReceiver<Cart> {
        @Override
        public Object receive(Cart cart) {
            return cart.owner;
        }
    }

    @EnableAutoConfiguration
    @Import({ TillEntity.class, ShopperEntity.class, Packer.class })
    static class Application {

    }

}
