package io.processhub.internal.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildStateException;
import io.processhub.ProcessHubException;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.state.CallTransaction;
import io.processhub.internal.state.StateJournal;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.core.NestedRuntimeException;
import org.springframework.util.ClassUtils;

/**
 * Executes a {@link CallTransaction}. A unit is a call or, outside a call, one Spring
 * transaction or one access to the state. It is bound to the thread that runs it.
 */
public final class UnitOfWork {

    private static final Logger log = EscapingLogger.of(UnitOfWork.class);

    private static final boolean HAS_TRANSACTIONS = ClassUtils
        .isPresent("org.springframework.transaction.TransactionExecution", UnitOfWork.class.getClassLoader());

    private static final ThreadLocal<@Nullable UnitOfWork> CURRENT = new ThreadLocal<>();

    /** The child whose {@code run} method or lifecycle callback a thread is executing. */
    private static final ThreadLocal<@Nullable Supplier<ChildState>> MAIN = new ThreadLocal<>();

    private static final int MAX_MESSAGES = 10_000;

    private final ChildState child;

    private final @Nullable OwnedState state;

    private final @Nullable WorkingCopy copy;

    private final CallTransaction transaction;

    /** The called method, or {@code null} outside a call. */
    private final @Nullable String method;

    private Function<@Nullable Object, byte @Nullable []> replies = (_) -> null;

    private @Nullable MessageOutbox outbox;

    private @Nullable Runnable next;

    private boolean entered;

    private boolean undone;

    private @Nullable Throwable writeFailure;

    private boolean connectionLost;

    private final List<Consumer<@Nullable Throwable>> endActions = new ArrayList<>(0);

    private boolean inMethod;

    /** The revision when the method returned a future, if it had committed nothing. */
    private long untouchedRevision = -1;

    private UnitOfWork(ChildState child, @Nullable String method) {
        this.child = child;
        this.method = method;
        this.state = child.owned();
        this.transaction = new CallTransaction(child.key());
        this.copy = (this.state != null)
                ? new WorkingCopy(this.state, this.transaction, (method == null) ? this.state.seen().get() : null)
                : null;
    }

    /** Begin a unit on the current thread. */
    public static UnitOfWork begin(ChildState child, @Nullable String method) {
        UnitOfWork unit = new UnitOfWork(child, method);
        CURRENT.set(unit);
        return unit;
    }

    public static @Nullable UnitOfWork current() {
        return CURRENT.get();
    }

    /**
     * Make the current thread's transactions part of a child's work, or end that if the
     * child is null.
     */
    public static void setMainThreadOf(@Nullable Supplier<ChildState> child) {
        MAIN.set(child);
    }

    /**
     * Return the child whose work the current thread is doing, if the hub takes part in
     * its transactions.
     */
    public static @Nullable ChildState currentChild() {
        UnitOfWork unit = CURRENT.get();
        Supplier<ChildState> main = (unit == null) ? MAIN.get() : null;
        return (unit != null) ? unit.child : (main != null && main.get().isOwned()) ? main.get() : null;
    }

    /** Let the hub see the result of a bean's methods before their transactions end. */
    public static void advise(Object bean) {
        if (HAS_TRANSACTIONS) {
            TransactionParticipant.advise(bean);
        }
    }

    static boolean isInSpringTransaction() {
        return HAS_TRANSACTIONS && TransactionParticipant.isTransactionActive();
    }

    /** Run an action in the current unit of a child, or in a new one. */
    public static <T extends @Nullable Object> T within(ChildState child, Function<UnitOfWork, T> action) {
        UnitOfWork current = CURRENT.get();
        boolean own = current != null && current.child == child;
        if (current != null && !own && isInSpringTransaction()) {
            throw new ChildStateException(child.key(), "cannot be used within a transaction of another child", null);
        }
        UnitOfWork unit = (current != null && own) ? current : begin(child, null);
        if (HAS_TRANSACTIONS) {
            TransactionParticipant.enlist(unit, null);
        }
        if (own || unit.transaction.isInScope()) {
            return action.apply(unit);
        }
        try {
            T result = action.apply(unit);
            unit.finish(null);
            return result;
        }
        finally {
            unit.end();
            CURRENT.set(current);
        }
    }

    ChildState child() {
        return this.child;
    }

    public CallTransaction transaction() {
        return this.transaction;
    }

    boolean isCall() {
        return this.method != null;
    }

    /**
     * Return whether the hub's data depends on this unit's transactions even if they
     * change nothing but SQL.
     */
    boolean isFenced() {
        return this.state != null || this.transaction.trigger() != null;
    }

    WorkingCopy copy() {
        if (this.copy == null || !this.child.isOwned() || this.child.isAbandoned()) {
            throw new ChildStateException(this.child.key(),
                    "is unavailable, because this instance is being replaced or is no longer the active replica", null);
        }
        return this.copy;
    }

    /** Keep other units from using the state until this one ends. */
    public void lock() {
        if (this.copy != null) {
            this.copy.lock();
        }
    }

    /**
     * Store an idempotency key with this call.
     * @param encoder encodes the method's return value
     */
    public void keyedBy(StateJournal.Admission.Execute key, Function<@Nullable Object, byte @Nullable []> encoder) {
        this.transaction.triggeredBy(new CallTransaction.Trigger.Key(key));
        this.replies = encoder;

    }

    /** Consume a message with this call. */
    public void delivers(StoredMessage message, MessageOutbox source) {
        this.transaction.triggeredBy(new CallTransaction.Trigger.Delivery(message));
        this.outbox = source;
    }

    /**
     * Send or cancel a message with the current thread's work for a child, and return
     * whether there is such work.
     */
    public static boolean addToCurrent(MessageChange change, MessageOutbox target) {
        ChildState child = currentChild();
        return child != null && within(child, (unit) -> {
            unit.add(change, target);
            return true;
        });
    }

    private void add(MessageChange change, MessageOutbox target) {
        String obstacle = (this.transaction.messageCount() >= MAX_MESSAGES)
                ? "one transaction of a child can send at most " + MAX_MESSAGES + " messages"
                : this.child.messageObstacle(target);
        if (obstacle != null) {
            throw new ProcessHubException(
                    "Child '" + this.child.key() + "' cannot send or cancel the message, because " + obstacle + ".");
        }
        if (HAS_TRANSACTIONS) {
            TransactionParticipant.connectCurrent();
        }
        lock();
        this.transaction.add(change);
        this.outbox = target;
    }

    /**
     * Record that a method of the bean begins, and return whether it is the outermost
     * one.
     */
    boolean enter() {
        boolean outermost = !this.inMethod;
        this.inMethod = true;
        this.entered = true;
        return outermost;
    }

    public void writeFailed(Throwable failure) {
        this.writeFailure = failure;
    }

    /**
     * Record that a transaction could not even be rolled back. Spring then reports that
     * failure instead of the original one.
     */
    void lostConnection() {
        this.connectionLost = hasState();
    }

    /**
     * Return whether an exception is a temporary failure of the hub's own write or of its
     * connection, after which the call can be repeated.
     */
    public boolean isWriteFailure(Throwable thrown) {
        return (thrown == this.writeFailure || this.connectionLost && thrown instanceof NestedRuntimeException)
                && !this.transaction.hasCommitted();
    }

    void leave() {
        this.inMethod = false;
    }

    public boolean hasState() {
        return this.state != null;
    }

    /**
     * Return whether an exception shows that the method did not begin for lack of a
     * connection.
     */
    public boolean wasDeniedConnection(Object bean, Throwable thrown) {
        return isFenced() && !this.entered && HAS_TRANSACTIONS && TransactionParticipant.failedToBegin(bean, thrown);
    }

    /** Record the method's result while its own transaction is still open. */
    void returned(@Nullable Object value, boolean complete) {
        this.transaction.returned(complete ? this.replies.apply(value) : null);
    }

    /**
     * Record the changes that were made to the value in place.
     * @throws ChildStateException if they cannot be stored
     */
    public void flush() {
        if (this.copy != null) {
            this.copy.flush();
        }
    }

    boolean continuesAfterCommit() {
        return this.child.warnings().contains(this.child.type() + " " + this.method);
    }

    /**
     * Commit the rest of a unit that has succeeded.
     * @throws ChildStateException if the commit is not confirmed
     */
    public void finish(byte @Nullable [] reply) {
        if (this.transaction.isSplit() && this.method != null
                && this.child.warnings().add(this.child.type() + " " + this.method)) {
            log.warn(
                    "Child {} made changes in {} after a Spring transaction of that call had committed, so a crash can store one without the other."
                            + " Annotate the method with @Transactional, or make the earlier transaction read-only. This is logged once per method.",
                    this.child.key(), this.method);
        }
        commit(this.transaction.finish(reply));
    }

    /** Commit what a method has done before it returned an incomplete future. */
    public void suspend() {
        this.next = null;
        boolean committedBefore = this.transaction.hasCommitted();
        finish(null);
        if (this.state != null && !committedBefore && !this.transaction.hasTakenEffect()) {
            this.untouchedRevision = this.state.writes().read(StateJournal::revision);
        }
    }

    /**
     * Drop the changes of a call that has thrown.
     * @param declared whether the exception is a business outcome, which a retry gets
     * again
     * @throws ChildStateException if a necessary write is not confirmed
     */
    public void fail(byte @Nullable [] reply, boolean declared) {
        this.undone = true;
        boolean untouched = !this.transaction.hasCommitted()
                || this.state != null && this.state.writes().read(StateJournal::revision) == this.untouchedRevision;
        commit(this.transaction.fail(reply, !declared && untouched));
    }

    private void commit(CallTransaction.Changes changes) {
        if (this.state != null) {
            if (!changes.isEmpty()) {
                lock();
                this.child.stage((journal) -> journal.apply(changes));
            }
            this.state.writes().confirm(this::handOn);
        }
        else if (!changes.isEmpty()) {
            commitMessages(changes.messages());
        }
        committed(changes);
    }

    /**
     * Let the next call begin as soon as this one's changes are queued for their commit.
     */
    public void pipeline(Runnable nextCall) {
        this.next = nextCall;
    }

    private void handOn() {
        Runnable nextCall = this.next;
        this.next = null;
        if (nextCall != null && this.copy != null) {
            this.copy.unlock();
            nextCall.run();
        }
    }

    /**
     * Wait until the state that the current thread may have read is committed.
     * @throws ChildStateException if it is not
     */
    public static void requireCommitted() {
        UnitOfWork unit = CURRENT.get();
        if (unit != null && !unit.child.awaitEarlierCommits()) {
            throw new ChildStateException(unit.child.key(), "the commit of an earlier call was not confirmed", null);
        }
    }

    private void commitMessages(List<MessageChange> messages) {
        TransactionalStore database = this.child.database();
        try {
            if (database != null && !database.commit(List.of(TransactionalStore.Commit.of(messages)))) {
                throw new NotStoredException("the message has been consumed or canceled in the meantime");
            }
        }
        catch (NotStoredException | IllegalStateException ex) {
            throw new ChildStateException(this.child.key(),
                    "the call's messages were not confirmed: " + ex.getMessage(), ex);
        }
    }

    void committed(CallTransaction.Changes changes) {
        if (this.transaction.hasCommittedEarly()
                && this.child.warnings().add("early " + this.child.type() + " " + this.method)) {
            log.warn(
                    "Child {} made changes in {} before a Spring transaction began, such as that of a repository method. That transaction has committed them, so a later exception cannot undo them."
                            + " Annotate the method with @Transactional. This is logged once per method.",
                    this.child.key(), this.method);
        }
        if (this.copy != null) {
            this.copy.committed(changes);
        }
        if (this.outbox != null) {
            this.outbox.committed(changes.messages());
        }
    }

    void rolledBack() {
        this.undone = true;
        if (this.copy != null) {
            this.copy.rolledBack();
        }
    }

    /**
     * Run an action when this unit has ended. It receives an exception if changes of the
     * unit were dropped or not confirmed.
     */
    public void afterEnd(Consumer<@Nullable Throwable> action) {
        this.endActions.add(action);
    }

    /** Release the state, and unbind this unit from the current thread. */
    public void end() {
        if (this.state != null && this.copy != null) {
            this.copy.unlock();
            if (this.method == null) {
                this.state.seen().set(this.copy.revision());
            }
        }
        if (CURRENT.get() == this) {
            CURRENT.remove();
        }
        while (!this.endActions.isEmpty()) {
            this.endActions.removeFirst()
                .accept(!this.undone && !this.child.isAbandoned() ? null : new ChildStateException(this.child.key(),
                        "the call that completed this reply was rolled back or not confirmed", null));

        }
    }

}
