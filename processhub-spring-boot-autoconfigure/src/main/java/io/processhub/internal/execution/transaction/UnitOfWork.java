package io.processhub.internal.execution.transaction;

import java.lang.ScopedValue.CallableOp;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.ProcessHubException;
import io.processhub.internal.execution.transaction.CallTransaction.Trigger;
import io.processhub.internal.execution.type.Coroutines;
import io.processhub.internal.storage.state.Changes;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.context.BackgroundScope;
import io.processhub.internal.support.context.StoreWait;
import io.processhub.internal.support.context.ThreadContext;
import io.processhub.internal.support.time.Time;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedRuntimeException;
import org.springframework.util.ClassUtils;

/**
 * Owns the commit of one call: it collects the call's changes, and writes what its
 * {@link CallTransaction} decides, in the hub's own commit or in the application's
 * transaction. Outside a call, a unit is one Spring transaction or one access to the
 * state.
 * <p>
 * A unit is bound to its thread until it ends or is suspended, and is used by one thread
 * at a time.
 */
public class UnitOfWork {

    static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent("org.springframework.transaction.TransactionExecution",
            UnitOfWork.class.getClassLoader());

    /**
     * When each thread last committed outside a unit. It stays on the application's
     * threads, so it is not part of the {@link ThreadContext}.
     */
    private static final ThreadLocal<@Nullable Long> LAST_COMMIT = new ThreadLocal<>();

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

    private @Nullable CompletionStage<?> continuation;

    private Predicate<Throwable> writeFailure = (_) -> false;

    private @Nullable BackgroundScope background;

    private boolean undone;

    private boolean failedOnOtherDatabase;

    /** The state's revision when the method returned an incomplete result. */
    private long suspendedAt;

    private @Nullable Long asyncSince;

    private volatile boolean committedElsewhere;

    private boolean detached;

    private List<OpenReads.Read> detachedValues = List.of();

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

    public static @Nullable UnitOfWork current() {
        return TransactionBindings.current().unit;
    }

    /**
     * Make the current thread's transactions part of a child's work, or end that if the
     * child is null.
     */
    public static void setMainThreadOf(@Nullable Supplier<StateBinding> child) {
        TransactionBindings.change((bound) -> bound.mainThreadOf = child);
    }

    static boolean isMainThreadOf(StateBinding child) {
        Supplier<StateBinding> main = TransactionBindings.current().mainThreadOf;
        return main != null && main.get() == child;
    }

    /**
     * Return the child whose work the current thread is doing, if the hub takes part in
     * its transactions.
     */
    public static @Nullable StateBinding currentChild() {
        UnitOfWork unit = current();
        Supplier<StateBinding> main = (unit == null) ? TransactionBindings.current().mainThreadOf : null;
        return (unit != null) ? unit.child
                : (main != null && main.get() instanceof TransactionalState state) ? state : null;
    }

    /**
     * Record a commit outside a unit. It counts for any call whose result this thread
     * then completes.
     */
    public static void committedOnThisThread() {
        if (current() == null) {
            LAST_COMMIT.set(Time.nanos());
        }
    }

    public static boolean isInSpringTransaction() {
        return HAS_TRANSACTIONS && ThreadTransactions.resources() != null;
    }

    /**
     * Shorten the timeout of a wait to what is left of the current Spring transaction's
     * timeout.
     */
    public static Duration limitToTransaction(Duration timeout) {
        return HAS_TRANSACTIONS ? ThreadTransactions.limit(timeout) : timeout;
    }

    /** Run an action in the current unit of a child, or in a new one. */
    public static <T extends @Nullable Object> T within(StateBinding child, Function<UnitOfWork, T> action) {
        Coroutines.requireCallThread();
        UnitOfWork current = current();
        UnitOfWork unit = (current != null && current.child == child) ? current : new UnitOfWork(child, null);
        boolean inTransaction = isInSpringTransaction();
        if (inTransaction) {
            if (current != null && unit != current) {
                throw new ChildStateException(child.key(), "cannot be used within a transaction of another child",
                        null);
            }
            TransactionParticipant.enlist(unit.bind(), null, current == null);
        }
        if (unit == current || unit.transaction.isInScope()) {
            return action.apply(unit);
        }
        try {
            T result = action.apply(unit.bind());
            if (inTransaction && unit.transaction.hasChanges()) {
                // The manager has no synchronization, so the change would commit at once.
                unit.transaction.reject(TransactionParticipant.OTHER_DATABASE);
            }
            unit.finish(null);
            return result;
        }
        catch (RuntimeException | Error ex) {
            unit.undone = true;
            throw ex;
        }
        finally {
            unit.end();
            TransactionBindings.change((bound) -> bound.unit = current);
        }
    }

    /**
     * Send or cancel a message with the current thread's work for a child, and return
     * whether there is such work.
     */
    public static boolean addToCurrent(MessageChange change, MessageOutbox target) {
        Coroutines.requireCallThread();
        StateBinding child = currentChild();
        // The callbacks of an ended transaction report its outcome, whatever becomes of
        // the call.
        return child != null && !ThreadTransactions.hasEnded() && within(child, (unit) -> {
            String obstacle = (unit.transaction.messageCount() >= MAX_MESSAGES)
                    ? "one transaction of a child can send at most " + MAX_MESSAGES + " messages"
                    : (unit.transaction.isDeleting() && change instanceof MessageChange.Send(StoredMessage message)
                            && message.receiver().equals(child.key()))
                                    ? "it has deleted itself in this call, which deletes its messages to itself"
                                    : child.messageObstacle(target);
            if (obstacle != null) {
                throw new ProcessHubException(
                        "Child '" + child.key() + "' cannot send or cancel the message, because " + obstacle + ".");
            }
            if (unit.transaction.isInScope()) {
                TransactionParticipant.innermost().connect();
            }
            unit.lock();
            unit.transaction.add(change);
            unit.outbox = target;
            return true;
        });
    }

    /**
     * Delete an entity with the current thread's call, and return whether that is a call
     * of this entity.
     */
    public static boolean deleteWithCurrent(String hubId, ChildKey key) {
        UnitOfWork unit = current();
        if (unit == null || !unit.isCall() || !unit.child.key().equals(key)
                || !unit.child.child().hubId().equals(hubId)) {
            return false;
        }
        unit.transaction.delete();
        return true;
    }

    /**
     * Wait until the state that the current thread may have read is committed.
     * @throws ChildStateException if it is not
     */
    public static void requireCommitted() {
        UnitOfWork unit = current();
        if (unit != null && !unit.child.awaitEarlierCommits()) {
            throw new ChildStateException(unit.child.key(), "the commit of an earlier call was not confirmed", null);
        }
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

    /**
     * Set the scope that limits the connections of this unit's method, if there is one.
     */
    public final void runsIn(@Nullable BackgroundScope scope) {
        this.background = scope;
    }

    /** Set the hub whose message this call consumes. */
    public final void deliversFrom(MessageOutbox source) {
        this.outbox = source;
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
        this.asyncSince = Time.nanos();
        if (this.child instanceof TransactionalState state) {
            state.reads().open(this, null);
        }
        if (this.transaction.trigger() != null) {
            // Another thread must not commit the call's work before its trigger is
            // recorded.
            lock();
        }
    }

    /** Record the asynchronous result of a task that has no caller. */
    public final void continuesUntil(CompletionStage<?> result) {
        this.continuation = result;
        mayContinueElsewhere();
    }

    public final @Nullable CompletionStage<?> continuation() {
        return this.continuation;
    }

    public final void writeFailed(Throwable failure) {
        this.writeFailure = this.writeFailure.or(failure::equals);
    }

    /**
     * Record that a transaction could not even be rolled back. Spring then reports that
     * failure instead of the original one.
     */
    void lostConnection() {
        this.writeFailure = this.writeFailure.or((thrown) -> hasState() && thrown instanceof NestedRuntimeException);
    }

    /**
     * Return whether an exception is a temporary failure of the hub's own write or of its
     * connection, after which the call can be repeated.
     */
    public final boolean isWriteFailure(Throwable thrown) {
        return this.writeFailure.test(thrown) && this.transaction.progress() == CallTransaction.Progress.NONE;
    }

    void failedOnOtherDatabase() {
        this.failedOnOtherDatabase = true;
    }

    /**
     * Return whether an exception shows that the disk of the hub's database is full. SQL
     * outside a transaction is presumed to be on that database.
     */
    public final boolean isDiskFull(Throwable thrown) {
        TransactionalStore database = this.child.database();
        return database != null && !this.failedOnOtherDatabase && database.isDiskFull(thrown);
    }

    /**
     * Return whether an exception shows that the method did not begin for lack of a
     * connection.
     */
    public final boolean wasDeniedConnection(Throwable thrown) {
        return isFenced() && this.attempts.wasSkipped() && HAS_TRANSACTIONS
                && TransactionParticipant.failedToBegin(thrown);
    }

    /**
     * Return whether background work has failed because it waited in vain for its share
     * of the connections, which counts as no attempt.
     */
    public final boolean wasDeniedShare(Throwable thrown) {
        return this.background != null && this.background.isDenial(thrown);
    }

    /** Return whether the denial of a connection has kept the method from beginning. */
    public final boolean wasDeferred(Throwable thrown) {
        return wasDeniedShare(thrown) && this.attempts.wasSkipped();
    }

    /**
     * Throw the denial of a connection if it has kept the method from beginning, whatever
     * advice has made of it.
     */
    void requireNotDeferred() throws Exception {
        Exception denial = (this.background != null) ? this.background.denial() : null;
        if (denial != null && this.attempts.wasSkipped()) {
            throw denial;
        }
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
        if (this.child instanceof TransactionalState state && !this.detachedValues.isEmpty()
                && this.detachedValues.stream().anyMatch((read) -> state.reads().isModified(read))) {
            throw new ChildStateException(state.key(),
                    "the value was changed in place on another thread or after the method had returned, which is not stored. Use State.update.",
                    null);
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
        this.undone = true;
        if (this.copy != null) {
            this.copy.rolledBack();
        }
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
            if (this.child instanceof TransactionalState state) {
                state.reads().open(this, copy().read());
                this.suspendedAt = state.revision();
            }
            this.detached = true;
        }
        finally {
            end();
        }
    }

    /** Return whether the call's work may have continued on another thread. */
    public final boolean isDetached() {
        return this.detached;
    }

    /** Attribute the current thread's commits since the call began to this call. */
    public final void completingOnThisThread() {
        Long commit = LAST_COMMIT.get();
        this.committedElsewhere = this.asyncSince != null && commit != null && commit - this.asyncSince > 0;
    }

    /** Record that the method's result is complete. Never blocks. */
    public final void resultCompleted() {
        if (this.committedElsewhere) {
            this.transaction.committedElsewhere();
        }
        OpenReads.Call call = (this.child instanceof TransactionalState state) ? state.closeReads(this) : null;
        if (call != null) {
            this.detachedValues = call.values;
            if (call.changed || this.detached && this.suspendedAt != ((TransactionalState) this.child).revision()) {
                this.detached = true;
                this.transaction.changedMeanwhile();
            }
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
        this.undone = true;
        endWith(this.transaction.fail(reply, business, cause));
    }

    /**
     * Drop the changes of a receiver that has postponed its message, and end the unit.
     * @throws ChildStateException if a necessary write is not confirmed
     */
    public final void postpone() {
        this.undone = true;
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
        if (current() == this) {
            TransactionBindings.change((bound) -> bound.unit = null);
        }
        this.ended.complete(!this.undone && !this.child.isAbandoned());
    }

}
