package io.processhub.benchmarks.member;

import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.Handover;
import io.processhub.HubProcess;

import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;

/** A durable entity that confirms each deposit. */
@HubProcess(value = Deposits.ACTIVE, idleTimeout = "10m")
@ConditionalOnProperty(name = "processhub.durability.store", havingValue = "jdbc")
class WalletEntity implements Wallet, Echo, Handover<WalletEntity.Balance> {

    private final ChildContext<Void> child;

    private Balance balance = new Balance(0);

    record Balance(long cents) {
    }

    WalletEntity(ChildContext<Void> child) {
        this.child = child;
    }

    @Override
    public long deposit(long cents) {
        this.balance = new Balance(this.balance.cents() + cents);
        this.child.save(this.balance);
        return this.balance.cents();
    }

    @Override
    public String echo(String text) {
        return text;
    }

    @Override
    public Balance exportState() {
        return this.balance;
    }

    @Override
    public void importState(Balance stored) {
        this.balance = stored;
    }

    /** A wallet that is soon passivated, and records when it is. */
    @HubProcess(value = Deposits.PASSIVATING, idleTimeout = Deposits.IDLE_SECONDS + "s")
    @ConditionalOnProperty(name = "processhub.durability.store", havingValue = "jdbc")
    static class Passivating extends WalletEntity implements ChildLifecycle {

        private final Journal journal;

        Passivating(Journal journal, ChildContext<Void> child) {
            super(child);
            this.journal = journal;
        }

        @Override
        public void onActivate() {
            this.journal.begun(Deposits.PASSIVATING);
        }

        @Override
        public void onDeactivate() {
            this.journal.ended(Deposits.PASSIVATING);
        }

    }

}
