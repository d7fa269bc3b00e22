package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Defers operations until their transactions commit, and keeps a caller's operations on
 * one child in order.
 * <p>
 * An operation that is requested in a transaction or its callbacks is pending until it
 * has completed. The caller's next operation on that child follows it. If that would have
 * to wait for a transaction that it does not itself depend on, it throws.
 */
public final class OperationOrder {

    private static final Logger log = EscapingLogger.of(OperationOrder.class);

    /** Outlasts an erasure, which takes at least 13 s by default. */
    private static final Duration SEND_TIMEOUT = Duration.ofMinutes(1);

    /** Has no entry for a thread without pending operations. */
    private static final Map<Line, SequencedSet<Operation>> pending = new ConcurrentHashMap<>();

    private final String hubId;

    public OperationOrder(String hubId) {
        this.hubId = hubId;
    }

    String hubId() {
        return this.hubId;
    }

    private enum Kind {

        START, REMOVAL, HELD_DELETION, ERASURE, MESSAGE, CHECKPOINT

    }

    /**
     * Selects a caller's operations of one kind. An erasure of many has no child.
     *
     * @param caller one of the {@link CallerNames} or, for a deletion that waits for a
     * child's messages, that child, because each of its calls has a new thread
     */
    private record Line(Object caller, String hubId, Kind kind, @Nullable String child) {
    }

    /** Start children, now or after the commit of any current transaction. */
    public <T> CompletableFuture<T> start(List<ChildKey> children, boolean afterCommit, Duration timeout,
            Supplier<CompletableFuture<T>> work) {
        Operation start = new Operation(() -> "start " + children, afterCommit ? deferring(true) : List.of());
        children.forEach((child) -> start.follow(child, Kind.START, Kind.REMOVAL, Kind.HELD_DELETION));
        return start.submit(lines(Kind.START, children), timeout, work);
    }

    /**
     * Stop children, after the commit of any writing transaction. A stop does not follow
     * messages, because none of them can start a child.
     */
    public <T> CompletableFuture<T> stop(List<ChildKey> children, Duration timeout,
            Supplier<CompletableFuture<T>> work) {
        Operation stop = new Operation(() -> "stop " + children, deferring(false));
        children.forEach((child) -> stop.follow(child, Kind.START, Kind.REMOVAL, Kind.HELD_DELETION));
        return stop.submit(lines(Kind.REMOVAL, children), timeout, work);
    }

    /**
     * Delete an entity, after the commit of any writing transaction.
     * @param sent if the work first waits for the caller's messages, completes when it
     * has sent its call. Until then, a later call could overtake it even outside a
     * transaction.
     */
    public <T> CompletableFuture<T> delete(ChildKey entity, @Nullable CompletableFuture<Void> sent, Duration timeout,
            Supplier<CompletableFuture<T>> work) {
        Operation deletion = new Operation(() -> "delete '" + entity + "'", deferring(false));
        deletion.follow(entity, Kind.MESSAGE, Kind.START, Kind.REMOVAL, Kind.HELD_DELETION);
        deletion.sent = sent;
        return deletion.submit(List.of(line((sent != null) ? Kind.HELD_DELETION : Kind.REMOVAL, entity)), timeout,
                work);
    }

    /**
     * Erase data, after the commit of any writing transaction.
     * @param single the entity, if the selector has only one
     * @param erases selects a child or, if one is given, a message to that child
     */
    public <T> CompletableFuture<T> erase(Object selector, @Nullable ChildKey single,
            BiPredicate<ChildKey, @Nullable StoredMessage> erases, Supplier<CompletableFuture<T>> work) {
        Operation erasure = new Operation(() -> "erase " + selector, deferring(false));
        erasure.erases = erases;
        return erasure.submit(List.of(line(Kind.ERASURE, single)), ChildClient.TIMEOUT, work);
    }

    /** Write a checkpoint, after the commit of any writing transaction. */
    public void checkpoint(ChildKey child, Runnable write) {
        Operation checkpoint = new Operation(() -> "save a checkpoint of '" + child + "'", deferring(false));
        checkpoint.follow(child, Kind.CHECKPOINT);
        var _ = checkpoint.submit(List.of(line(Kind.CHECKPOINT, child)), null, () -> {
            write.run();
            return CompletableFuture.allOf();
        });
    }

    /** Wait until the current thread may call a child. */
    public void awaitTurn(ChildKey child, Duration timeout) {
        if (!pending.isEmpty()) {
            Operation call = new Operation(() -> "call '" + child + "'", List.of());
            call.isCall = true;
            call.follow(child, Kind.START, Kind.REMOVAL, Kind.HELD_DELETION);
            call.followErasures(child, null);
            call.awaitEarlier(timeout);
        }
    }

    /**
     * Store a message, once nothing pending can remove it. It does not have to follow a
     * start, because it waits for its receiver.
     * @param awaitsDelivery whether a deletion in the same call or transaction would
     * overtake it
     */
    public void send(StoredMessage message, boolean awaitsDelivery, Runnable store) {
        ChildKey child = message.receiver();
        Supplier<String> action = () -> "send a message to '" + child + "'";
        Operation send = new Operation(action, List.of());
        send.follow(child, Kind.REMOVAL, Kind.HELD_DELETION);
        send.followErasures(child, message);
        send.awaitEarlier(SEND_TIMEOUT);
        store.run();
        if (awaitsDelivery && SpringTransactions.AVAILABLE) {
            Operation delivery = new Operation(action, ThreadTransactions.open(false));
            delivery.isMessage = true;
            UnitOfWork call = CurrentWork.unit();
            if (call != null && call.isCall()) {
                delivery.earlier.add(call.ended().toCompletableFuture());
            }
            var _ = delivery.submit(List.of(line(Kind.MESSAGE, child)), null, CompletableFuture::allOf);
        }
    }

    private static List<TransactionScope> deferring(boolean includeReadOnly) {
        ReactiveTransactions.requireNone();
        return SpringTransactions.AVAILABLE ? ThreadTransactions.open(includeReadOnly) : List.of();
    }

    private Line line(Kind kind, @Nullable ChildKey child) {
        ThreadContext.Identity sender = (kind == Kind.HELD_DELETION) ? ThreadContext.current().identity() : null;
        return new Line((sender != null) ? sender.key() : CallerNames.current(), this.hubId, kind,
                Objects.toString(child, null));
    }

    private List<Line> lines(Kind kind, List<ChildKey> children) {
        return children.stream().map((child) -> line(kind, child)).toList();
    }

    private final class Operation {

        /** Completes the phrase "Failed to". */
        private final Supplier<String> action;

        /** The transactions that have to commit first. */
        private final List<TransactionScope> transactions;

        private final List<CompletableFuture<?>> earlier = new ArrayList<>(0);

        private BiPredicate<ChildKey, @Nullable StoredMessage> erases = (_, _) -> false;

        private final Thread thread = Thread.currentThread();

        private boolean isMessage;

        private boolean isCall;

        /** Completes when a deletion that waits for messages has sent its call. */
        private @Nullable CompletableFuture<Void> sent;

        private final AtomicBoolean left = new AtomicBoolean();

        /** Completes normally, whatever the outcome. */
        private CompletableFuture<?> done = CompletableFuture.allOf();

        Operation(Supplier<String> action, List<TransactionScope> transactions) {
            this.action = action;
            this.transactions = transactions;
        }

        /**
         * The last operation of a line stands for the others, because it follows them.
         */
        void follow(ChildKey child, Kind... kinds) {
            for (Kind kind : kinds) {
                pending.computeIfPresent(line(kind, child), (_, line) -> {
                    follow(line.getLast());
                    return line;
                });
            }
        }

        void followErasures(ChildKey child, @Nullable StoredMessage message) {
            Stream<Line> single = ((message != null) ? message.parties() : Stream.of(child.value()))
                .map((party) -> new Line(CallerNames.current(), hubId(), Kind.ERASURE, party));
            Stream.concat(Stream.of(line(Kind.ERASURE, null)), single)
                .forEach((key) -> pending.computeIfPresent(key, (_, line) -> {
                    line.stream().filter((other) -> other.erases.test(child, message)).forEach(this::follow);
                    return line;
                }));
        }

        private void follow(Operation other) {
            if (other.isMessage) {
                // The message has not been committed, so the deletion cannot await it.
                throw new IllegalStateException("Cannot " + this.action.get() + ", because that would overtake the"
                        + " request to " + other.action.get() + " in the same call or transaction. Let the receiver"
                        + " delete itself when it has handled the message.");
            }
            for (TransactionScope transaction : other.transactions) {
                if (transaction.isOpen() && !this.transactions.contains(transaction)) {
                    if (other.thread != this.thread) {
                        // Another thread of the same child has not committed its request
                        // yet.
                        return;
                    }
                    throw new IllegalStateException("Cannot " + this.action.get()
                            + ", because this thread's request to " + other.action.get()
                            + " takes effect only after the commit of a transaction that is"
                            + " still open. Do this after the transaction, or in a @TransactionalEventListener.");
                }
            }
            // Calls keep their order once they are sent. The deletion cannot complete
            // while its entity is waiting for this caller.
            this.earlier.add(
                    (this.isCall && other.sent != null) ? CompletableFuture.anyOf(other.sent, other.done) : other.done);
        }

        void awaitEarlier(Duration timeout) {
            try {
                for (CompletableFuture<?> other : this.earlier) {
                    other.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
                }
            }
            catch (InterruptedException | ExecutionException | TimeoutException ex) {
                if (ex instanceof InterruptedException) {
                    Thread.currentThread().interrupt();
                }
                throw new ProcessHubException("Cannot " + this.action.get() + ", because this thread's earlier start,"
                        + " stop, deletion or erasure has not completed. Wait for its future first.", ex);
            }
        }

        /**
         * @param timeout how long the result waits for an open transaction
         */
        <T> CompletableFuture<T> submit(List<Line> lines, @Nullable Duration timeout,
                Supplier<CompletableFuture<T>> work) {
            if (this.transactions.isEmpty() && this.earlier.isEmpty()) {
                CompletableFuture<T> result = work.get();
                boolean held = this.sent != null;
                if (!result.isDone() && (held || (SpringTransactions.AVAILABLE && ThreadTransactions.isPresent()))) {
                    enter(lines);
                    this.done = result.handle(
                            (_, failure) -> (held && failure != null) ? fail(lines, result, failure) : leave(lines));
                }
                return result;
            }
            enter(lines);
            CompletableFuture<T> result = new CompletableFuture<>();
            List<CompletableFuture<?>> conditions = new ArrayList<>(this.earlier);
            this.earlier.clear();
            for (TransactionScope transaction : this.transactions) {
                // A rollback must not wait for the other conditions.
                conditions.add(transaction.commit().whenComplete((_, failure) -> fail(lines, result, failure)));
            }
            this.done = CompletableFuture.allOf(conditions.toArray(CompletableFuture<?>[]::new))
                .thenCompose((_) -> work.get())
                .handle((value, failure) -> (failure != null) ? fail(lines, result, failure)
                        : leave(lines) && result.complete(value));
            if (timeout != null && !this.transactions.isEmpty()) {
                Scheduler.SHARED.after(timeout, () -> timeOut(result, timeout), () -> !result.isDone());
            }
            return result;
        }

        private void timeOut(CompletableFuture<?> result, Duration timeout) {
            if (!result.isDone() && this.transactions.stream().anyMatch(TransactionScope::isOpen)) {
                Threads.virtual("processhub-answer")
                    .start(() -> result.completeExceptionally(new ProcessHubException(
                            "The request to " + this.action.get() + " has timed out after " + timeout.toMillis()
                                    + " ms, because its transaction is still open. It takes effect if that transaction"
                                    + " commits. Do not wait for its result within the transaction.")));
            }
        }

        private boolean fail(List<Line> lines, CompletableFuture<?> result, @Nullable Throwable failure) {
            if (failure == null || !leave(lines)) {
                return false;
            }
            Throwable cause = (failure instanceof CompletionException)
                    ? Objects.requireNonNullElse(failure.getCause(), failure) : failure;
            if (!(cause instanceof CancellationException) && !this.isMessage) {
                // The caller may ignore the future.
                log.warn("Hub {}: Failed to {}: {}", hubId(), this.action.get(), FailureText.withRoot(cause));
            }
            return result.completeExceptionally(cause);
        }

        private void enter(List<Line> lines) {
            lines.forEach((line) -> pending.compute(line, (_, known) -> {
                SequencedSet<Operation> operations = Objects.requireNonNullElseGet(known, LinkedHashSet::new);
                operations.add(this);
                return operations;
            }));
        }

        /** Return whether this operation was still pending. */
        private boolean leave(List<Line> lines) {
            lines.forEach((line) -> pending.computeIfPresent(line,
                    (_, operations) -> (operations.remove(this) && operations.isEmpty()) ? null : operations));
            return !this.left.getAndSet(true);
        }

    }

}
