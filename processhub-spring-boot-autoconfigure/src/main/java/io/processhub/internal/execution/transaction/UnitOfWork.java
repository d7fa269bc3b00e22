package io.processhub.internal.execution.transaction;

import java.lang.ScopedValue.CallableOp;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

import io.processhub.ChildStateException;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.transaction.CallTransaction.Trigger;
import io.processhub.internal.storage.state.Changes;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

/**
 * Owns the commit of one call: it collects the call's changes, and writes what its
 * {@link CallTransaction} decides, in the hub's own commit or in the application's
 * transaction. Outside a call, a unit is one Spring transaction or one access to the
 * state.
 * <p>
 * A unit is bound to its thread until it ends or is suspended, and is used by one thread
 * at a time. {@link CurrentWork} finds it there, {@link FailureClassifier} explains its
 * failures, and {@link AsyncResult} tracks what other threads do for it.
 */
public class UnitOfWork {

    private static final int MAX_MESSAGES = 10_000;

    private final StateBinding child;

    private final @Nullable WorkingCopy copy;

    private final CallTransaction transaction;

    /** The called method, or {@code null} outside a call. */
    private final @Nullable String method;

    private final Attempts attempts = new Attempts();

    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private @Nullable MessageOutbox outbox;

    private @Nullable Runnable next;

    /** Created only for work that may continue on other threads. */
    private volatile @Nullable AsyncResult async;

    /** Created by the first failure, so that a successful call does not allocate it. */
    private @Nullable FailureClassifier failures;

    private boolean undone;

    protected UnitOfWork(StateBinding child, @Nullable String method) {
        this.child = child;
        this.method = method;
        this.transaction = new CallTransaction(child.key(), method);
        this.copy = (child instanceof TransactionalState state)
                ? new WorkingCopy(state, this.transaction, method != null) : null;
    }

    /** Begin a unit on the current thread. */
    public static UnitOfWork begin(StateBinding child, @Nullable String method) {
        return new UnitOfWork(child, method).bind();
    }

    public final UnitOfWork bind() {
        TransactionBindings.change((bound) -> bound.unit = this);
        return this;
    }

    public final StateBinding child() {
        return this.child;
    }

    public final CallTransaction transaction() {
        return this.transaction;
    }

    public final Attempts attempts() {
        return this.attempts;
    }

    /** Return the object that records and classifies this unit's failures. */
    public final FailureClassifier failures() {
        if (this.failures == null) {
            this.failures = new FailureClassifier(this);
        }
        return this.failures;
    }

    /** Run a client's callback within this work, which cannot commit if that throws. */
    public final @Nullable Object include(CallableOp<@Nullable Object, Throwable> callback) throws Throwable {
        WorkingCopy shared = this.copy;
        return this.attempts.include((shared != null) ? () -> shared.interleave(callback) : callback);
    }

    public boolean isCall() {
        return this.method != null;
    }

    public final boolean hasState() {
        return this.copy != null;
    }

    /**
     * Return whether the hub's data depends on this unit's transactions even if they
     * change nothing but SQL.
     */
    public final boolean isFenced() {
        return hasState() || this.transaction.trigger() != null;
    }

    WorkingCopy copy() {
        return Objects.requireNonNull(this.copy);
    }

    /** Keep other units from using the state until this one ends. */
    public final void lock() {
        if (this.copy != null) {
            this.copy.lock();
        }
    }

    /** Set the hub whose message this call consumes. */
    public final void deliversFrom(MessageOutbox source) {
        this.outbox = source;
    }

    /**
     * Send or cancel a message with this unit's commit.
     * @throws ProcessHubException if the message cannot be part of it
     */
    void add(MessageChange change, MessageOutbox target) {
        String obstacle = messageObstacle(change, target);
        if (obstacle != null) {
            throw new ProcessHubException(
                    "Child '" + this.child.key() + "' cannot send or cancel the message, because " + obstacle + ".");
        }
        if (this.transaction.isInScope()) {
            TransactionParticipant.innermost().connect();
        }
        lock();
        this.transaction.add(change);
        this.outbox = target;
    }

    private @Nullable String messageObstacle(MessageChange change, MessageOutbox target) {
        if (this.transaction.messageCount() >= MAX_MESSAGES) {
            return "one transaction of a child can send at most " + MAX_MESSAGES + " messages";
        }
        if (this.transaction.isDeleting() && change instanceof MessageChange.Send(StoredMessage message)
                && message.receiver().equals(this.child.key())) {
            return "it has deleted itself in this call, which deletes its messages to itself";
        }
        return this.child.messageObstacle(target);
    }

    /** Clear an alarm when this call completes, unless the call replaces it. */
    public void handlesAlarm(Instant time) {
        this.transaction.triggeredBy(new Trigger.Alarm(time));
    }

    /**
     * Let the next call begin as soon as this one's changes are queued for their commit.
     */
    public final void pipeline(Runnable nextCall) {
        this.next = hasState() ? nextCall : null;
    }

    /** Prepare for a method whose work may continue on other threads. */
    public final void mayContinueElsewhere() {
        async().expect();
        if (this.transaction.trigger() != null) {
            // Another thread must not commit the call's work before its trigger is
            // recorded.
            lock();
        }
    }

    private AsyncResult async() {
        AsyncResult result = this.async;
        if (result == null) {
            result = new AsyncResult(this.child, this.transaction);
            this.async = result;
        }
        return result;
    }

    /** Record the asynchronous result of a task that has no caller. */
    public final void continuesUntil(CompletionStage<?> result) {
        async().continuesUntil(result);
        mayContinueElsewhere();
    }

    public final @Nullable CompletionStage<?> continuation() {
        AsyncResult result = this.async;
        return (result != null) ? result.continuation() : null;
    }

    /**
     * Record the changes that were made to the value in place.
     * @throws ChildStateException if they cannot be stored
     */
    public final void flush() {
        Throwable cause = this.attempts.failedCallback();
        if (cause != null) {
            throw new ChildStateException(this.child.key(), "a callback within this work has failed", cause);
        }
        AsyncResult result = this.async;
        if (result != null) {
            result.requireUnmodified();
        }
        if (this.copy != null && !this.ended.isDone()) {
            this.copy.flush();
        }
    }

    void savepoint(Object name) {
        flush();
        this.transaction.savepoint(name);
    }

    void rollBackTo(Object name) {
        this.transaction.rollBackTo(name);
        rolledBack();
    }

    void rolledBack() {
        markUndone();
        if (this.copy != null) {
            this.copy.rolledBack();
        }
    }

    /** Record that some of this unit's changes will not be committed. */
    void markUndone() {
        this.undone = true;
    }

    /**
     * Write the current scope's changes directly before it commits.
     * @param shared the scope's connection, or {@code null} if it has none to the hub's
     * database
     * @param stateWriter writes the state on that connection, at the latest with the
     * commit
     * @return receives whether the scope has committed
     */
    Consumer<Boolean> writeIn(TransactionalStore.@Nullable SharedTransaction shared,
            Predicate<TransactionalStore.Commit> stateWriter) {
        Changes changes = this.transaction.prepare();
        ChildState stored = this.child.state();
        Consumer<Boolean> adoption = (_) -> {
        };
        if (!changes.isEmpty()) {
            lock();
        }
        if (shared != null && stored != null) {
            adoption = stored.writeIn(shared, changes, stateWriter);
        }
        else if (shared != null && !changes.messages().isEmpty() && (isStaleSender()
                || !shared.write(TransactionalStore.Commit.of(changes.messages())) || isStaleSender())) {
            adoption = null;
        }
        if (adoption == null) {
            throw fenced();
        }
        return adoption.andThen((committed) -> {
            if (committed) {
                endIfDeleted(changes);
                committed(changes);
            }
        });
    }

    /** End an instance whose write has not met its conditions, and return the failure. */
    ChildStateException fenced() {
        String problem = "this instance has been replaced, its message has been canceled, or the database has lost an earlier commit";
        Optional.ofNullable(this.child.state()).ifPresent((state) -> state.abandon(problem));
        return new ChildStateException(this.child.key(), "the transaction was rolled back, because " + problem, null);
    }

    /**
     * Commit what a method has done before it returned an incomplete result, because
     * other calls may now run.
     * @throws ChildStateException if the commit is not confirmed
     */
    public void suspend() {
        try {
            this.next = null;
            warnIfSplit();
            commit(this.transaction.suspend());
            async().suspended(this.copy);
        }
        finally {
            end();
        }
    }

    /** Return whether the call's work may have continued on another thread. */
    public final boolean isDetached() {
        AsyncResult result = this.async;
        return result != null && result.isDetached();
    }

    /** Attribute the current thread's commits since the call began to this call. */
    public final void completingOnThisThread() {
        AsyncResult result = this.async;
        if (result != null) {
            result.completingOnThisThread();
        }
    }

    /** Record that the method's result is complete. Never blocks. */
    public final void resultCompleted() {
        AsyncResult result = this.async;
        if (result != null) {
            result.completed();
        }
    }

    /**
     * Commit the rest of a unit that has succeeded, and end it.
     * @throws ChildStateException if the commit is not confirmed
     */
    public void finish(byte @Nullable [] reply) {
        warnIfSplit();
        endWith(this.transaction.finish(reply));
    }

    private void warnIfSplit() {
        if (this.transaction.isSplit() && this.transaction.hasChanges()) {
            this.child.child()
                .checkpoints()
                .warnOnce(this.child.child().type() + " " + this.method,
                        "Child {} changed its state, sent a message or set its alarm outside a Spring transaction of the same call, so a failure can store one without the other. Annotate the method with @Transactional, or make that transaction read-only.",
                        this.child.key());
        }
    }

    /**
     * Drop the changes of a call that has failed, and end it.
     * @throws ChildStateException if a necessary write is not confirmed
     * @see CallTransaction#fail
     */
    public void fail(byte @Nullable [] reply, boolean business, String cause) {
        markUndone();
        endWith(this.transaction.fail(reply, business, cause));
    }

    /**
     * Drop the changes of a receiver that has postponed its message, and end the unit.
     * @throws ChildStateException if a necessary write is not confirmed
     */
    public final void postpone() {
        markUndone();
        endWith(this.transaction.postpone());
    }

    private void endWith(Changes last) {
        try {
            commit(last);
        }
        finally {
            if (this.transaction.trigger() instanceof Trigger.Key key) {
                Objects.requireNonNull(this.child.state()).change((journal) -> journal.release(key.call()));
            }
            end();
        }
    }

    private void commit(Changes changes) {
        ChildState stored = this.child.state();
        if (hasState() && this.child.isAbandoned()) {
            throw new ChildStateException(this.child.key(),
                    "a commit was not confirmed, so the call may or may not have taken effect", null);
        }
        if (stored != null && !changes.isEmpty()) {
            lock();
            stored.stage((journal) -> journal.apply(changes));
        }
        endIfDeleted(changes);
        if (stored != null) {
            stored.confirm(this::handOn);
        }
        else if (!changes.messages().isEmpty()) {
            try (StoreWait _ = StoreWait.begin()) {
                commitMessages(changes.messages());
            }
        }
        committed(changes);
    }

    private void handOn() {
        if (this.next != null && this.copy != null) {
            this.copy.unlock();
            this.next.run();
        }
    }

    /**
     * No row fences an entity without stored data, which may have been erased meanwhile.
     * Its lease must therefore outlast its write. The database limits the time from there
     * to the commit, and an erasure waits that long for a lost member. A delivery is
     * fenced by the row of its message.
     */
    private boolean isStaleSender() {
        return !isDelivery() && this.child.isReplacedEntity();
    }

    private boolean isDelivery() {
        return this.transaction.trigger() instanceof Trigger.Delivery;
    }

    /**
     * Waiting for a renewal within the transaction occupies its connection, so only the
     * second attempt does that. On a slow database, the lease could expire during each.
     */
    private void commitMessages(List<MessageChange> messages) {
        if (!commitUnless(messages, this.child::mayBeReplacedEntity)
                && !commitUnless(messages, this.child::isReplacedEntity)) {
            throw new ChildStateException(this.child.key(),
                    "the call's messages were not sent, because this instance has lost its claim or lease", null);
        }
    }

    private boolean commitUnless(List<MessageChange> messages, BooleanSupplier replaced) {
        if (isStaleSender()) {
            return false;
        }
        TransactionalStore database = this.child.database();
        try {
            if (database != null && !isDelivery()) {
                return database.commitMessages(messages, () -> !replaced.getAsBoolean());
            }
            if (database != null && !database.commitMessages(messages)) {
                throw new NotStoredException("the message has been consumed or canceled in the meantime");
            }
            return true;
        }
        catch (NotStoredException | IllegalStateException ex) {
            throw new ChildStateException(this.child.key(),
                    "the call's messages were not confirmed: " + ex.getMessage(), ex);
        }
    }

    private void endIfDeleted(Changes changes) {
        if (changes.deleted()) {
            this.child.child().deleted().run();
        }
    }

    private void committed(Changes changes) {
        if (this.copy != null) {
            this.copy.committed(changes);
        }
        if (this.outbox != null) {
            this.outbox.committed(changes.messages());
        }
    }

    /**
     * Return a stage that reports, when this unit has ended, whether all its changes were
     * committed.
     */
    public final CompletionStage<Boolean> ended() {
        return this.ended;
    }

    /** Release the state, and unbind this unit from the current thread. */
    public final void end() {
        if (this.copy != null && (isCall() || !this.ended.isDone())) {
            this.copy.unlock();
        }
        if (CurrentWork.unit() == this) {
            TransactionBindings.change((bound) -> bound.unit = null);
        }
        this.ended.complete(!this.undone && !this.child.isAbandoned());
    }

}
