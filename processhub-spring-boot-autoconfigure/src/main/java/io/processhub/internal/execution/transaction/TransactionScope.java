package io.processhub.internal.execution.transaction;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.springframework.transaction.support.TransactionSynchronizationManager;

import io.processhub.ProcessHubException;

/**
 * What the hub attaches to one Spring transaction. If the transaction's manager has no
 * synchronization, {@link ThreadTransactions} reports the outcome instead of Spring.
 */
public final class TransactionScope implements HubSynchronization {

    private final List<CompletableFuture<Boolean>> waiting = new ArrayList<>(0);

    /** How many futures were waiting at each savepoint. */
    private final IdentityHashMap<Object, Integer> savepoints = new IdentityHashMap<>(0);

    private final Map<Object, Object> attributes = new HashMap<>();

    private boolean committing;

    private volatile boolean ended;

    /** Return the scope of the current synchronization, which must be active. */
    public static TransactionScope current() {
        TransactionScope scope = TransactionBindings.current().scope;
        // JTA can complete a transaction on another thread, which leaves its scope bound.
        return (scope != null
                && (!scope.ended || TransactionSynchronizationManager.getSynchronizations().contains(scope))) ? scope
                        : new TransactionScope().register();
    }

    TransactionScope register() {
        TransactionSynchronizationManager.registerSynchronization(this);
        resume();
        return this;
    }

    public <T> T attribute(Object key, Class<T> type, Supplier<T> factory) {
        return type.cast(this.attributes.computeIfAbsent(key, (_) -> factory.get()));
    }

    boolean isOpen() {
        return !this.ended;
    }

    /** Return a future that is canceled if the work from now on is rolled back. */
    CompletableFuture<Boolean> commit() {
        this.waiting.add(new CompletableFuture<>());
        return this.waiting.getLast();
    }

    /** Record that the commit is being sent. JPA reports its loss as a rollback. */
    void committing() {
        this.committing = true;
    }

    /** Follows the hub's other synchronizations, and precedes the application's. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 2;
    }

    @Override
    public void suspend() {
        TransactionBindings.change((bound) -> bound.scope = (bound.scope != this) ? bound.scope : null);
    }

    @Override
    public void resume() {
        TransactionBindings.change((bound) -> bound.scope = this);
    }

    @Override
    public void savepoint(Object savepoint) {
        this.savepoints.put(savepoint, this.waiting.size());
    }

    @Override
    public void savepointRollback(Object savepoint) {
        take(this.savepoints.getOrDefault(savepoint, 0)).forEach((commit) -> commit.cancel(false));
    }

    private List<CompletableFuture<Boolean>> take(int from) {
        List<CompletableFuture<Boolean>> rest = this.waiting.subList(Math.min(from, this.waiting.size()),
                this.waiting.size());
        List<CompletableFuture<Boolean>> taken = List.copyOf(rest);
        rest.clear();
        return taken;
    }

    @Override
    public void afterCommit() {
        this.ended = true;
        take(0).forEach((commit) -> commit.complete(true));
    }

    /** Spring skips {@link #afterCommit} for a scope that such a callback has created. */
    @Override
    public void afterCompletion(int status) {
        this.ended = true;
        suspend();
        for (CompletableFuture<Boolean> commit : take(0)) {
            var _ = (status == STATUS_COMMITTED) ? commit.complete(true)
                    : (status == STATUS_ROLLED_BACK && !this.committing) ? commit.cancel(false) : commit
                        .completeExceptionally(new ProcessHubException(
                                "The request was not executed, because its transaction failed at its end, and may or may not have committed."));
        }
    }

}
