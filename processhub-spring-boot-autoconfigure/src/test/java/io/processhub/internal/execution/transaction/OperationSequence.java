package io.processhub.internal.execution.transaction;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.processhub.CallOptions;
import io.processhub.ChildSpec;
import io.processhub.ErasureSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;

import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Draws operations on two entities and two ordinary children, in and around transactions,
 * and compares the result with a model that applies them in order. It waits for no future
 * of an operation that it makes in a transaction or in a callback.
 */
final class OperationSequence {

    private final AccountCluster cluster;

    private final ProcessHubTemplate hub;

    private final TransactionTemplate sql;

    private final TransactionTemplate jms;

    private final Random random;

    private final boolean erases;

    private final List<Handle> children = new ArrayList<>();

    /** The amounts of each existing child. An entity always exists. */
    private final Map<Handle, List<Long>> model = new HashMap<>();

    /** The children with an operation that waits for the open transaction. */
    private final Set<Handle> deferred = new HashSet<>();

    /** The receivers of the messages that the open transaction will commit. */
    private final Set<Handle> receivers = new HashSet<>();

    private final List<CompletableFuture<?>> futures = new ArrayList<>();

    private final List<String> journal = new ArrayList<>();

    private final List<Throwable> unexpected = new ArrayList<>();

    private boolean inBroker;

    private long amount;

    private enum Operation {

        CALL, SEND, DELETE, ERASE, STOP, START, START_AFTER_COMMIT

    }

    private enum Place {

        OUTSIDE, COMMITTED, ROLLED_BACK, CALLBACK

    }

    OperationSequence(AccountCluster cluster, TransactionTemplate sql, TransactionTemplate jms, long seed,
            boolean erases) {
        this.cluster = cluster;
        this.hub = cluster.kit().members().getFirst().hub();
        this.sql = sql;
        this.jms = jms;
        this.erases = erases;
        this.random = new Random(new Random(seed).nextLong());
    }

    void verify() {
        List.of("durable", "durable", "ordinary", "ordinary")
            .forEach((type) -> this.children.add(this.cluster.create(type)));
        this.children.forEach((child) -> this.model.put(child, new ArrayList<>()));
        for (int i = 0; i < 4; i++) {
            transaction();
            operate(Place.OUTSIDE, 2);
        }
        CompletableFuture.allOf(this.futures.toArray(CompletableFuture<?>[]::new)).handle((_, _) -> true).join();
        assertThat(this.unexpected).as("%s", this.journal).isEmpty();
        for (Handle child : this.children) {
            awaitDelivery(child);
            List<Long> expected = this.model.get(child);
            if (expected != null) {
                assertThat(child.call().amounts()).as("%s after %s", name(child), this.journal)
                    .containsExactlyInAnyOrderElementsOf(expected);
            }
            assertThat(this.hub.stopIfPresent(child.id()).join()).as("%s after %s", name(child), this.journal)
                .isEqualTo(expected != null);
        }
    }

    private void transaction() {
        Place place = (this.random.nextInt(3) > 0) ? Place.COMMITTED : Place.ROLLED_BACK;
        boolean broker = this.random.nextInt(4) == 0;
        this.journal.add(broker ? "JMS" : "JDBC");
        (broker ? this.jms : this.sql).executeWithoutResult((status) -> {
            this.inBroker = broker;
            if (!broker) {
                registerCallbacks();
            }
            operate(place, 3);
            if (!broker && this.random.nextBoolean()) {
                undoneBySavepoint(status);
            }
            operate(place, 3);
            if (place == Place.ROLLED_BACK) {
                status.setRollbackOnly();
            }
            this.deferred.clear();
            this.receivers.clear();
            this.inBroker = false;
        });
    }

    private void undoneBySavepoint(TransactionStatus status) {
        Set<Handle> before = Set.copyOf(this.deferred);
        Object savepoint = status.createSavepoint();
        operate(Place.ROLLED_BACK, 2);
        status.rollbackToSavepoint(savepoint);
        this.deferred.retainAll(before);
    }

    private void registerCallbacks() {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                operate(Place.CALLBACK, 2);
            }

            @Override
            public void afterCompletion(int status) {
                operate(Place.CALLBACK, 2);
            }
        });
    }

    private void operate(Place place, int max) {
        for (int i = this.random.nextInt(max + 1); i > 0; i--) {
            Handle child = this.children.get(this.random.nextInt(this.children.size()));
            Operation operation = draw(child);
            Throwable failure = catchThrowable(() -> apply(operation, child, place));
            this.journal.add(place + " " + operation + " " + name(child) + ((failure != null) ? " (rejected)" : ""));
            if (failure != null && !(failure instanceof IllegalStateException && this.deferred.contains(child))) {
                this.unexpected.add(failure);
            }
        }
    }

    private Operation draw(Handle child) {
        List<Operation> possible = new ArrayList<>(child.id().startsWith("@entity/")
                ? List.of(Operation.DELETE, Operation.DELETE, this.erases ? Operation.ERASE : Operation.DELETE)
                : List.of(Operation.STOP, Operation.STOP, Operation.START, Operation.START_AFTER_COMMIT));
        if (this.model.containsKey(child)) {
            Operation message = this.inBroker ? Operation.CALL : Operation.SEND;
            possible.addAll(List.of(Operation.CALL, Operation.CALL, message, message));
        }
        Operation drawn = possible.get(this.random.nextInt(possible.size()));
        // A stop may overtake an uncommitted message, so the model has no single result.
        return (drawn == Operation.STOP && this.receivers.contains(child)) ? Operation.START_AFTER_COMMIT : drawn;
    }

    private void apply(Operation operation, Handle child, Place place) throws Accounts.Refused {
        long next = ++this.amount;
        CompletableFuture<?> result = execute(operation, child, next);
        this.futures.add(result);
        if (operation == Operation.SEND && place == Place.COMMITTED) {
            this.receivers.add(child);
        }
        boolean waitsForCommit = operation != Operation.CALL && operation != Operation.START;
        if (place == Place.OUTSIDE) {
            result.join();
        }
        else if (waitsForCommit && place != Place.CALLBACK) {
            this.deferred.add(child);
        }
        if (place != Place.ROLLED_BACK || !waitsForCommit) {
            switch (operation) {
                case CALL, SEND -> this.model.get(child).add(next);
                case DELETE, ERASE -> this.model.get(child).clear();
                case STOP -> this.model.remove(child);
                case START, START_AFTER_COMMIT -> this.model.putIfAbsent(child, new ArrayList<>());
            }
        }
    }

    private CompletableFuture<?> execute(Operation operation, Handle child, long next) throws Accounts.Refused {
        return switch (operation) {
            case CALL -> CompletableFuture.completedFuture(child.call().plain(script((a) -> a.add(next))));
            case SEND -> CompletableFuture.completedFuture(this.hub.send(child.message((a) -> a.add(next))));
            case DELETE -> this.hub.deleteEntity(Accounts.Account.class, child.entityId(),
                    CallOptions.defaults().withEntityType("durable"));
            case ERASE -> this.hub.erase(ErasureSelector.ofEntity("durable", child.entityId()));
            case STOP -> {
                // A stop does not wait for messages, so a later start could receive them.
                awaitDelivery(child);
                yield this.hub.stop(child.id());
            }
            case START, START_AFTER_COMMIT -> this.hub.startAll(List.of(ChildSpec.of(child.id(), "ordinary", null)),
                    StartOptions.defaults().afterCommit(operation == Operation.START_AFTER_COMMIT));
        };
    }

    /** The query runs on another thread, so that it sees only committed messages. */
    private void awaitDelivery(Handle child) {
        BooleanSupplier delivered = () -> CompletableFuture.supplyAsync(child::inbox, Thread::startVirtualThread)
            .join()
            .isEmpty();
        if (!delivered.getAsBoolean()) {
            this.cluster.advanceUntil(delivered::getAsBoolean);
        }
    }

    private String name(Handle child) {
        return "child" + this.children.indexOf(child);
    }

}
