package io.processhub.examples.shop;

import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;

import org.springframework.transaction.annotation.Transactional;

@HubEntity("wallet")
class Wallet implements WalletApi {

    private final State<Balance> balance;

    private final LedgerRepository ledger;

    private final ProcessHubTemplate hub;

    private final String id;

    Wallet(State<Balance> balance, LedgerRepository ledger, ProcessHubTemplate hub, ChildContext<Void> child) {
        this.balance = balance;
        this.ledger = ledger;
        this.hub = hub;
        this.id = child.entityId();
    }

    @Transactional
    public long deposit(long cents) {
        Balance next = new Balance(balance.orElse(Balance.ZERO).cents() + cents);
        balance.set(next);
        ledger.add(id, cents);
        if (next.cents() < 0 || next.cents() > 1_000_000) {
            throw new Refused("The balance would be out of range");
        }
        return next.cents();
    }

    @Transactional
    public void refund(long cents) {
        balance.set(new Balance(balance.get().cents() + cents));
        ledger.add(id, cents);
    }

    @Transactional
    public void transfer(String to, long cents) {
        deposit(-cents);
        hub.send(HubMessage.toEntity(WalletApi.class, to, (wallet) -> wallet.deposit(cents))
            .onFailure(HubMessage.toEntity(WalletApi.class, id, (wallet) -> wallet.refund(cents))));
    }

}
