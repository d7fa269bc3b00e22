package io.processhub.examples.shop;

import io.processhub.examples.shop.WalletApi.Refused;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The tutorial's counterpart of {@link Wallet} in plain SQL, for PostgreSQL. */
class SqlWallets {

    private static final String SELECT_DUE = """
            select id, sender, receiver, cents from outbox left join retry using (id)
             where due is null or due <= now() order by id limit 100""";

    private static final String UPSERT_RETRY = """
            insert into retry (id, attempts, due) select id, 1, now() + interval '1 second' from outbox where id = ?
            on conflict (id) do update
            set attempts = retry.attempts + 1, due = now() + interval '1 second' * 2 ^ least(retry.attempts, 8)""";

    private final JdbcClient jdbc;

    private final TransactionTemplate transactions;

    private final LedgerRepository ledger;

    SqlWallets(JdbcClient jdbc, TransactionTemplate transactions, LedgerRepository ledger) {
        this.jdbc = jdbc;
        this.transactions = transactions;
        this.ledger = ledger;
    }

    @Transactional
    public long deposit(String id, long cents) {
        jdbc.sql("insert into wallet (id, cents) values (?, 0) on conflict do nothing").param(id).update();
        long old = jdbc.sql("select cents from wallet where id = ? for update").param(id).query(long.class).single();
        if (old + cents < 0 || old + cents > 1_000_000) {
            throw new Refused("The balance would be out of range");
        }
        book(id, cents);
        return old + cents;
    }

    @Transactional
    public void transfer(String from, String to, long cents) {
        deposit(from, -cents);
        jdbc.sql("insert into outbox (sender, receiver, cents) values (?, ?, ?)").params(from, to, cents).update();
    }

    @Scheduled(fixedDelay = 100)
    public void pollOutbox() {
        for (Transfer transfer : jdbc.sql(SELECT_DUE).query(Transfer.class).list()) {
            try {
                transactions.executeWithoutResult((_) -> deliver(transfer));
            }
            catch (RuntimeException ex) {
                jdbc.sql(UPSERT_RETRY).param(transfer.id()).update();
            }
        }
    }

    private void deliver(Transfer transfer) {
        if (jdbc.sql("delete from outbox where id = ?").param(transfer.id()).update() == 0) {
            return;
        }
        jdbc.sql("delete from retry where id = ?").param(transfer.id()).update();
        try {
            deposit(transfer.receiver(), transfer.cents());
        }
        catch (Refused ex) {
            book(transfer.sender(), transfer.cents());
        }
    }

    private void book(String id, long cents) {
        jdbc.sql("update wallet set cents = cents + ? where id = ?").params(cents, id).update();
        ledger.add(id, cents);
    }

    record Transfer(long id, String sender, String receiver, long cents) {
    }

}
