package io.processhub.internal.feature.message;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

import io.processhub.internal.core.protocol.Withdrawal;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.size.Size;

/** Collects hints, and summarizes them if there are many. Thread-safe. */
final class Withdrawals {

    private static final Size MAX_LISTED = Size.of("Withdrawals.MAX_LISTED", 1000);

    private final Set<Withdrawal> hints = new LinkedHashSet<>();

    /** Add the hint for a change, and return whether it can withdraw a message. */
    boolean addFor(MessageChange change) {
        if (change instanceof MessageChange.Cancel cancel) {
            add(new Withdrawal(cancel.slot(), ""));
            return true;
        }
        if (change instanceof MessageChange.Send(StoredMessage message) && message.isNamed()) {
            add(new Withdrawal(message.slot(), message.id()));
            return true;
        }
        return false;
    }

    synchronized void add(Withdrawal hint) {
        this.hints.add((this.hints.size() < MAX_LISTED.get()) ? hint : Withdrawal.ANY);
    }

    synchronized List<Withdrawal> take() {
        List<Withdrawal> taken = List.copyOf(this.hints);
        this.hints.clear();
        return taken;
    }

}
