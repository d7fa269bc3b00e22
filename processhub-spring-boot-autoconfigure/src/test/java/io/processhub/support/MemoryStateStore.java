package io.processhub.support;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCopy;
import io.processhub.internal.storage.store.StateStore;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** An in-memory {@link StateStore} whose operations can be delayed or made to fail. */
public final class MemoryStateStore implements StateStore {

    private final Map<ChildKey, StoredState> states = new HashMap<>();

    private final Queue<Runnable> held = new ArrayDeque<>();

    private boolean holding;

    private boolean failing;

    private int saves;

    private int opens;

    /** Queue all further operations until {@link #release()} is called. */
    public synchronized void hold() {
        this.holding = true;
    }

    /** Execute new operations again, but leave the queued ones pending. */
    public synchronized void stopHolding() {
        this.holding = false;
    }

    public synchronized void release() {
        this.holding = false;
        while (!this.held.isEmpty()) {
            this.held.remove().run();
        }
    }

    public synchronized void fail(boolean failing) {
        this.failing = failing;
    }

    /** Return the number of save attempts. */
    public synchronized int saves() {
        return this.saves;
    }

    /** Return the number of open attempts. */
    public synchronized int opens() {
        return this.opens;
    }

    /** Simulate a write by another member, bypassing any queued operations. */
    public synchronized void write(ChildKey key, StoredState state) {
        this.states.put(key, state);
    }

    public synchronized @Nullable StoredState find(ChildKey key) {
        return this.states.get(key);
    }

    @Override
    public synchronized CompletionStage<StateCopy> open(StateClaim claim) {
        this.opens++;
        return execute(() -> {
            StoredState opened = StoredState.opened(this.states.get(claim.key()), claim.startId(), claim.epoch());
            this.states.put(claim.key(), opened);
            return StateCopy.of(opened);
        });
    }

    @Override
    public synchronized CompletionStage<Stamp> save(StateClaim claim, long version, byte[] bytes) {
        this.saves++;
        return execute(() -> {
            StoredState after = new StoredState(claim.startId(), claim.epoch(), version, bytes)
                .over(this.states.get(claim.key()));
            this.states.put(claim.key(), after);
            return new Stamp(after.epoch(), after.version());
        });
    }

    @Override
    public CompletionStage<?> delete(ChildKey key, long epoch) {
        return execute(() -> {
            StoredState state = this.states.get(key);
            boolean forgotten = state != null && state.epoch() <= epoch;
            if (forgotten) {
                this.states.remove(key);
            }
            return forgotten;
        });
    }

    private synchronized <T> CompletableFuture<T> execute(Supplier<T> operation) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        if (this.failing) {
            answer.completeExceptionally(new IllegalStateException("the store fails"));
        }
        else if (this.holding) {
            this.held.add(() -> answer.complete(operation.get()));
        }
        else {
            answer.complete(operation.get());
        }
        return answer;
    }

}
