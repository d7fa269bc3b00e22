package com.example.wallet;

import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;

import org.springframework.transaction.annotation.Transactional;

@HubEntity("wallet")
class Wallet implements WalletApi {

    record Balance(long cents) {
    }

    interface Ledger {

        void add(String wallet, long cents);

    }

    private final State<Balance> state;

    private final Ledger ledger;

    private final ProcessHubTemplate hub;

    private final String id;

    Wallet(State<Balance> state, Ledger ledger, ProcessHubTemplate hub, ChildContext<Void> child) {
        this.state = state;
        this.ledger = ledger;
        this.hub = hub;
        this.id = child.entityId();
    }

    @Override
    public long balance() {
        return state.orElse(new Balance(0)).cents();
    }

    @Override
    @Transactional
    public long deposit(long cents) {
        if (cents <= 0 || cents > 1000 - balance()) {
            throw new Refused("Cannot deposit " + cents);
        }
        return book(cents);
    }

    @Override
    @Transactional
    public long transfer(String to, long cents) {
        if (cents <= 0 || cents > balance()) {
            throw new Refused("Cannot transfer " + cents);
        }
        hub.send(HubMessage.toEntity(WalletApi.class, to, (wallet) -> wallet.deposit(cents))
            .onFailure(HubMessage.toEntity(WalletApi.class, id, (wallet) -> wallet.refund(cents))));
        return book(-cents);
    }

    @Override
    @Transactional
    public void refund(long cents) {
        book(cents);
    }

    private long book(long cents) {
        state.set(new Balance(balance() + cents));
        ledger.add(id, cents);
        return balance();
    }

}
