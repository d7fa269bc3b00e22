package io.processhub.examples.shop;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.MessageIncidentEvent;
import io.processhub.support.H2Databases;
import io.processhub.test.ChildTestKit;
import io.processhub.test.SentMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs the shop from the manual in the kit for single children. */
@Tag("messages")
@Tag("transactions")
@Tag("test-kits")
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
            assertThat(wallet.messageIncidents()).extracting(MessageIncidentEvent::kind)
                .containsExactly(MessageIncidentEvent.Kind.COMPENSATED);
        }
    }

    @Test
    @Tag("variation")
    void copierCopiesRowsWhoseIdsCommitOutOfOrder() throws SQLException {
        DataSource database = H2Databases.inMemory();
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute(
                "create table source (id bigint generated always as identity, copied boolean default false); create table target (id bigint)");
        List<Connection> writers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            writers.add(database.getConnection());
            writers.getLast().setAutoCommit(false);
            try (Statement insert = writers.getLast().createStatement()) {
                insert.execute("insert into source (copied) select false from system_range(1, 250)");
            }
        }
        try (ChildTestKit copier = ChildTestKit.ofType(Copier.class, "copier", null)
            .with(jdbc, TransactionOperations.withoutTransaction())
            .start()) {
            for (Connection writer : writers.reversed()) {
                writer.commit();
                writer.close();
                copier.timePasses(Duration.ofSeconds(1));
            }
            assertThat(jdbc.queryForList("select id from target", Long.class)).hasSize(1000).doesNotHaveDuplicates();
            assertThat(copier.savedState()).contains(1000L);
        }
    }

}
