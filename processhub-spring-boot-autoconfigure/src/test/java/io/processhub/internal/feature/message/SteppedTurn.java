package io.processhub.internal.feature.message;

import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.storage.store.StoredMessage;

/** A receiver's turn that stays open between the steps of a simulation. */
public final class SteppedTurn {

    private final CompletableFuture<Boolean> ending = new CompletableFuture<>();

    private final CompletableFuture<Boolean> ended;

    private final ErasureHolds holds;

    public SteppedTurn(ErasureHolds holds, ChildKey receiver) {
        CompletableFuture<Boolean> entered = new CompletableFuture<>();
        this.holds = holds;
        this.ended = CompletableFuture.supplyAsync(
                () -> holds.during(receiver, () -> entered.complete(true) && this.ending.join()),
                Thread::startVirtualThread);
        entered.join();
    }

    public static List<ErasureMessage.UnfinishedWork> hold(ErasureHolds holds, String erasure,
            ErasureHolds.Selection selection) {
        return holds.hold(erasure, selection);
    }

    public boolean tryBegin(StoredMessage message) {
        return !this.holds.holds(message) && this.holds.tryBegin(message, (_) -> true);
    }

    public void end() {
        this.ending.complete(true);
        this.ended.join();
    }

    /** Return what gives up the messages without a compensation. */
    public static ErasedMessages ignoringIncidents() {
        return new ErasedMessages(null, null, null, new MessageIncidents((_) -> {
        }));
    }

}
