package io.processhub.examples.shop;

import java.time.Duration;

import io.processhub.support.H2Databases;
import io.processhub.test.ChildTestKit;
import io.processhub.test.SentMessage;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the shop from the manual in the kit for single children. */
class ShopTest {

    private final LedgerRepository ledger = (_, _) -> {
    };

    @Test
    void unpaidOrderIsCanceledAndRefunded() {
        try (ChildTestKit wallet = ChildTestKit.entity(Wallet.class, "ada")
            .with(ledger)
            .stateJson("{\"cents\": 70}")
            .start(); ChildTestKit order = ChildTestKit.entity(ShopOrder.class, "1").connect(wallet).start()) {
            order.client(OrderApi.class).place("ada", 30);
            order.timePasses(Duration.ofMinutes(29));
            assertThat(order.messages()).map(SentMessage::method).containsExactly("expire");
            order.timePasses(Duration.ofMinutes(1));
            assertThat(wallet.savedState()).contains(new Balance(100));
            assertThat(order.client(OrderApi.class).pay()).isFalse();
        }
    }

    @Test
    void paymentCancelsTheDeadline() {
        try (ChildTestKit order = ChildTestKit.entity(ShopOrder.class, "1").start()) {
            order.client(OrderApi.class).place("ada", 30);
            assertThat(order.client(OrderApi.class).pay()).isTrue();
            assertThat(order.messages()).isEmpty();
        }
    }

    @Test
    void refusedTransferIsRefunded() {
        try (ChildTestKit full = ChildTestKit.entity(Wallet.class, "bob")
            .with(ledger)
            .state(new Balance(1_000_000))
            .start();
                ChildTestKit wallet = ChildTestKit.entity(Wallet.class, "ada")
                    .with(ledger)
                    .state(new Balance(5))
                    .connect(full)
                    .start()) {
            wallet.client(WalletApi.class).transfer("bob", 5);
            assertThat(wallet.savedState()).contains(Balance.ZERO);
            wallet.timePasses(Duration.ZERO);
            assertThat(wallet.savedState()).contains(new Balance(5));
            assertThat(full.savedState()).contains(new Balance(1_000_000));
            assertThat(wallet.messages()).singleElement().matches(SentMessage::deadLetter);
        }
    }

    @Test
    void copierContinuesFromItsPosition() {
        JdbcTemplate jdbc = new JdbcTemplate(H2Databases.inMemory());
        jdbc.execute(
                "create table source as select x as id from system_range(1, 250); create table target (id bigint)");
        try (ChildTestKit copier = ChildTestKit.ofType(Copier.class, "copier", null)
            .with(jdbc, TransactionOperations.withoutTransaction())
            .state(20L)
            .start()) {
            copier.timePasses(Duration.ofSeconds(1));
            assertThat(copier.savedState()).contains(250L);
            assertThat(jdbc.queryForList("select id from target")).hasSize(230);
        }
    }

}
