package io.processhub.shop;

import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import org.jspecify.annotations.Nullable;

import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

/** Variants of the shop's types that lose or create data, which the audit must notice. */
@Import({ UnsafeTypes.SavingWallet.class, UnsafeTypes.SavingCart.class, UnsafeTypes.CallingWallet.class })
class UnsafeTypes {

    @HubProcess(value = "saving-wallet", idleTimeout = "10m")
    static class SavingWallet implements Shop.DepositApi, Handover<Shop.Balance> {

        private final ChildContext<Void> child;

        private final Shop.LedgerRows ledger;

        private Shop.Balance balance = Shop.Balance.ZERO;

        SavingWallet(ChildContext<Void> child, Shop.LedgerRows ledger) {
            this.child = child;
            this.ledger = ledger;
        }

        @Override
        public void deposit(long cents, @Nullable String voucher) {
            this.balance = this.balance.plus(cents);
            this.child.save(this.balance);
            this.ledger.save(Shop.LedgerRow.of(this.child, cents, voucher));
        }

        @Override
        public String balance() {
            return this.balance.toString();
        }

        @Override
        public Shop.Balance exportState() {
            return this.balance;
        }

        @Override
        public void importState(Shop.Balance state) {
            this.balance = state;
        }

    }

    @HubProcess(value = "saving-cart", idleTimeout = "10m")
    static class SavingCart implements Shop.CartApi, Handover<String> {

        private final ChildContext<Void> child;

        private final Shop.OrderRows orders;

        private String order = "";

        SavingCart(ChildContext<Void> child, Shop.OrderRows orders) {
            this.child = child;
            this.orders = orders;
        }

        @Override
        public String checkOut() {
            if (this.order.isEmpty()) {
                this.order = String.valueOf(this.orders.save(Shop.OrderRow.of(this.child)).id);
                this.child.save(this.order);
            }
            return this.order;
        }

        @Override
        public String exportState() {
            return this.order;
        }

        @Override
        public void importState(String state) {
            this.order = state;
        }

    }

    /** Calls the receiver instead of sending it a message. */
    @HubProcess(value = "calling-wallet", idleTimeout = "10m")
    static class CallingWallet extends Shop.Wallet {

        CallingWallet(ChildContext<Void> child, ProcessHubTemplate hub, State<Shop.Balance> balance,
                Shop.LedgerRows ledger) {
            super(child, hub, balance, ledger);
        }

        @Override
        @Transactional
        public void transfer(String to, long cents) {
            book(-cents, null);
            try {
                this.hub.client(Shop.WalletApi.class, to).receive(cents);
            }
            catch (Shop.RefusedException ex) {
                book(cents, null);
            }
        }

    }

}
