package io.processhub.shop;

import java.time.Duration;
import java.util.UUID;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The application, written as a user would write it. It contains no code for faults. */
@EnableAutoConfiguration
@EnableJpaRepositories(considerNestedRepositories = true)
@Import({ Shop.PlainWallet.class, Shop.Wallet.class, Shop.Cart.class, Shop.Copier.class })
class Shop {

    @Entity(name = "ledger")
    static class LedgerRow {

        @Id
        @GeneratedValue
        @Nullable UUID id;

        String wallet = "";

        long cents;

        @Nullable String voucher;

        static LedgerRow of(ChildContext<?> wallet, long cents, @Nullable String voucher) {
            LedgerRow row = new LedgerRow();
            row.wallet = wallet.key().value();
            row.cents = cents;
            row.voucher = voucher;
            return row;
        }

    }

    @Entity(name = "orders")
    static class OrderRow {

        @Id
        @GeneratedValue
        @Nullable UUID id;

        String cart = "";

        static OrderRow of(ChildContext<?> cart) {
            OrderRow row = new OrderRow();
            row.cart = cart.key().value();
            return row;
        }

    }

    @Entity(name = "copies")
    static class CopyRow {

        @Id
        @GeneratedValue
        @Nullable UUID id;

        long n;

        static CopyRow of(long n) {
            CopyRow row = new CopyRow();
            row.n = n;
            return row;
        }

    }

    interface LedgerRows extends JpaRepository<LedgerRow, UUID> {

    }

    interface OrderRows extends JpaRepository<OrderRow, UUID> {

    }

    interface CopyRows extends JpaRepository<CopyRow, UUID> {

    }

    record Balance(long bookings, long cents) {

        static final Balance ZERO = new Balance(0, 0);

        Balance plus(long more) {
            return new Balance(this.bookings + 1, this.cents + more);
        }

    }

    public static class RefusedException extends Exception {

        public RefusedException(String message) {
            super(message);
        }

    }

    public interface DepositApi {

        void deposit(long cents, @Nullable String voucher);

        String balance();

    }

    public interface WalletApi extends DepositApi {

        void transfer(String to, long cents);

        void receive(long cents) throws RefusedException;

    }

    public interface CartApi {

        /** Place the order unless it has been placed, and return its ID. */
        String checkOut();

    }

    /** A wallet without SQL, whose calls the hub commits on its own connections. */
    @HubProcess(value = "plain-wallet", idleTimeout = "10s")
    static class PlainWallet implements WalletApi {

        final ChildContext<Void> child;

        final ProcessHubTemplate hub;

        private final State<Balance> balance;

        PlainWallet(ChildContext<Void> child, ProcessHubTemplate hub, State<Balance> balance) {
            this.child = child;
            this.hub = hub;
            this.balance = balance;
        }

        static boolean refuses(long cents) {
            return cents % 10 == 0;
        }

        void book(long cents, @Nullable String voucher) {
            this.balance.set(this.balance.orElse(Balance.ZERO).plus(cents));
        }

        @Override
        public void deposit(long cents, @Nullable String voucher) {
            book(cents, voucher);
            if ("invalid".equals(voucher)) {
                throw new IllegalArgumentException("The voucher is invalid");
            }
        }

        @Override
        public void transfer(String to, long cents) {
            book(-cents, null);
            this.hub.send(HubMessage.toChild(WalletApi.class, to, (wallet) -> wallet.receive(cents))
                .onFailure(HubMessage.toChild(WalletApi.class, this.child.key().value(),
                        (wallet) -> wallet.deposit(cents, null))));
        }

        @Override
        public void receive(long cents) throws RefusedException {
            book(cents, null);
            if (refuses(cents)) {
                throw new RefusedException("Round amounts are not accepted");
            }
        }

        @Override
        public String balance() {
            return this.balance.orElse(Balance.ZERO).toString();
        }

    }

    /** A wallet that adds a ledger row for each booking. */
    @HubProcess(value = "wallet", idleTimeout = "10s")
    static class Wallet extends PlainWallet {

        private final LedgerRows ledger;

        Wallet(ChildContext<Void> child, ProcessHubTemplate hub, State<Balance> balance, LedgerRows ledger) {
            super(child, hub, balance);
            this.ledger = ledger;
        }

        @Override
        void book(long cents, @Nullable String voucher) {
            super.book(cents, voucher);
            this.ledger.save(LedgerRow.of(this.child, cents, voucher));
        }

        @Override
        @Transactional
        public void deposit(long cents, @Nullable String voucher) {
            super.deposit(cents, voucher);
        }

        @Override
        @Transactional
        public void transfer(String to, long cents) {
            super.transfer(to, cents);
        }

        @Override
        @Transactional
        public void receive(long cents) throws RefusedException {
            super.receive(cents);
        }

    }

    @HubProcess(value = "cart", idleTimeout = "10s")
    static class Cart implements CartApi {

        private final ChildContext<Void> child;

        private final State<String> order;

        private final OrderRows orders;

        Cart(ChildContext<Void> child, State<String> order, OrderRows orders) {
            this.child = child;
            this.order = order;
            this.orders = orders;
        }

        @Override
        @Transactional
        public String checkOut() {
            if (!this.order.isPresent()) {
                this.order.set(String.valueOf(this.orders.save(OrderRow.of(this.child)).id));
            }
            return this.order.get();
        }

    }

    @HubProcess("copier")
    record Copier(State<Long> position, TransactionTemplate transactions, JdbcTemplate jdbc,
            CopyRows copies) implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            while (true) {
                this.transactions.executeWithoutResult((_) -> {
                    for (long n : this.jdbc.queryForList("select n from originals where n > ? order by n limit 200",
                            Long.class, this.position.orElse(0L))) {
                        this.copies.save(CopyRow.of(n));
                        this.position.set(n);
                    }
                });
                child.sleep(Duration.ofMillis(100));
            }
        }

    }

}
