package io.processhub.internal.execution.transaction;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.storage.state.Changes;
import io.processhub.internal.storage.state.Changes.Assignment;
import io.processhub.internal.storage.state.StateJournal.Admission;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * The rule for what a call commits. Its only input is what the application's code does.
 * <ul>
 * <li>Changes are pending until the method returns. An attempt that throws drops its
 * changes.</li>
 * <li>An application transaction (a <em>scope</em>) commits the pending changes if the
 * method changed something or returned within it. A change is rejected within a scope
 * that could not commit it.</li>
 * <li>A call's first commit must not leave out an earlier change of its state, unless
 * that scope is declared as separate. After a commit, a rejection would itself split the
 * call.</li>
 * <li>The commit that completes the call consumes its <em>trigger</em>. An earlier one
 * marks a key or message as begun, so that the hub neither repeats nor forgets it.</li>
 * <li>A scope within another one, on another database, or of the advice around the method
 * is independent and does not affect the trigger.</li>
 * </ul>
 * This class performs no I/O and reads no clock, and the simulation runs it unchanged. It
 * is not thread-safe.
 */
public final class CallTransaction {

    private static final String UNFINISHED = "The method has committed a part of its work and has not completed. A retry repeats that part. Use a synchronous @Transactional method.";

    private final ChildKey child;

    /** The called method, or {@code null} outside a call. */
    private final @Nullable String method;

    private final Deque<Scope> scopes = new ArrayDeque<>(1);

    /** What was pending when each scope, attempt and savepoint began. */
    private final IdentityHashMap<Object, Pending> savepoints = new IdentityHashMap<>(2);

    private final List<MessageChange> messages = new ArrayList<>(0);

    private @Nullable Assignment<byte @Nullable []> state;

    private @Nullable Assignment<@Nullable Instant> alarm;

    private boolean deleted;

    private @Nullable Trigger trigger;

    private Progress recorded = Progress.NONE;

    /** How far the method had come when it returned within the open scopes. */
    private Progress returned = Progress.NONE;

    private Committed committed = Committed.NOTHING;

    private byte @Nullable [] reply;

    private boolean alarmReplaced;

    private boolean inAdvice;

    private boolean returnUndone;

    private boolean nextSeparate;

    /** Whether a scope has committed a part of the call since its state last did. */
    private boolean split;

    /** What has caused a call. */
    public sealed interface Trigger {

        /** A call with an idempotency key. */
        record Key(Admission.Execute call) implements Trigger {
        }

        /** A stored message. */
        record Delivery(StoredMessage message) implements Trigger {
        }

        /** The child's alarm. */
        record Alarm(Instant time) implements Trigger {
        }

    }

    /** How far a call has come. */
    public enum Progress {

        NONE, BEGUN, COMPLETE

    }

    /** The most significant thing that a call has committed. */
    public enum Committed {

        NOTHING,

        /** An independent transaction, which a retry repeats. */
        INDEPENDENT,

        /** A transaction without changes to the child, which may have only read. */
        SQL,

        CHANGES, EVERYTHING

    }

    private record Pending(@Nullable Assignment<byte @Nullable []> state, @Nullable Assignment<@Nullable Instant> alarm,
            int messages, boolean deleted) {

        static final Pending NONE = new Pending(null, null, 0, false);

    }

    private static final class Scope {

        private @Nullable String obstacle;

        private boolean suspended;

        private boolean carriesChanges;

        private boolean separate;

        private boolean splits;

        private Progress records = Progress.NONE;

    }

    public CallTransaction(ChildKey child, @Nullable String method) {
        this.child = child;
        this.method = method;
    }

    public void triggeredBy(Trigger cause) {
        this.trigger = cause;
    }

    public @Nullable Trigger trigger() {
        return this.trigger;
    }

    /** Return what the commits so far have recorded for the trigger. */
    public Progress progress() {
        return this.recorded;
    }

    public Committed committed() {
        return this.committed;
    }

    /** Return the pending state, or {@code null} if it is unchanged. */
    public @Nullable Assignment<byte @Nullable []> state() {
        return this.state;
    }

    @Nullable Assignment<@Nullable Instant> alarm() {
        return this.alarm;
    }

    int messageCount() {
        return this.messages.size();
    }

    public void setState(byte @Nullable [] bytes) {
        beforeChange(true);
        this.state = new Assignment<byte @Nullable []>(bytes);
    }

    public void setAlarm(@Nullable Instant time) {
        beforeChange(true);
        this.alarm = new Assignment<@Nullable Instant>(time);
    }

    public void add(MessageChange change) {
        beforeChange(false);
        this.messages.add(change);
    }

    /** Delete the entity with the commit that completes the call. */
    public void delete() {
        this.deleted = true;
    }

    public boolean isDeleting() {
        return this.deleted;
    }

    private void beforeChange(boolean once) {
        Scope scope = this.scopes.peek();
        if (scope != null) {
            reject(scope.suspended
                    ? "the transaction is suspended (propagation NOT_SUPPORTED). Make the change within the transaction"
                    : scope.obstacle);
        }
        if (once && this.trigger != null && this.scopes.size() > 1) {
            reject("a retry of this keyed call, message or alarm would repeat an inner transaction (propagation REQUIRES_NEW). Make the change in the outer transaction");
        }
    }

    private void rejectSplit(boolean splits) {
        if (splits) {
            throw new ChildStateException(this.child, "the method '" + this.method
                    + "' has changed the state before a writing transaction that would commit without it, so a failure could store only one of them."
                    + " Annotate the method with @Transactional. Alternatively, make that transaction read-only or, if it is meant to commit separately,"
                    + " declare it with @Transactional(propagation = REQUIRES_NEW).", null);
        }
    }

    boolean isSplit() {
        return this.split;
    }

    void reject(@Nullable String obstacle) {
        if (obstacle != null) {
            throw new ChildStateException(this.child,
                    "the change cannot be part of the current Spring transaction, because " + obstacle + ".", null);
        }
    }

    boolean hasChanges() {
        return hasChangedSince(Pending.NONE);
    }

    private boolean hasChangedSince(Pending before) {
        return this.state != before.state() || this.alarm != before.alarm()
                || this.messages.size() != before.messages();
    }

    /** Record the beginning of an attempt, or a savepoint of the application. */
    public void savepoint(Object name) {
        this.savepoints.put(name, new Pending(this.state, this.alarm, this.messages.size(), this.deleted));
    }

    /**
     * Drop the changes since a savepoint, or all of them if it precedes this unit or its
     * last commit.
     */
    public void rollBackTo(Object name) {
        restore(this.savepoints.getOrDefault(name, Pending.NONE));
    }

    private void restore(Pending before) {
        this.state = before.state();
        this.alarm = before.alarm();
        this.deleted = before.deleted();
        this.messages.subList(before.messages(), this.messages.size()).clear();
    }

    /** Record whether the advice around the method is running, rather than an attempt. */
    void setInAdvice(boolean inAdvice) {
        this.inAdvice = inAdvice;
        this.returnUndone &= inAdvice;
    }

    /**
     * Return whether the transaction of the last attempt was rolled back after the method
     * had returned.
     */
    boolean isReturnUndone() {
        return this.returnUndone;
    }

    boolean isInScope() {
        return !this.scopes.isEmpty();
    }

    /** Record whether the next scope is meant to commit apart from the call. */
    void setNextSeparate(boolean separate) {
        this.nextSeparate = separate;
    }

    /** Record that an application transaction has begun. */
    public void begin() {
        Scope scope = new Scope();
        scope.separate = this.nextSeparate;
        this.nextSeparate = false;
        if (wouldCommitOuterChanges()) {
            scope.obstacle = "an enclosing transaction has uncommitted changes to this child (propagation REQUIRES_NEW). Make all changes in one of the two transactions";
        }
        this.scopes.push(scope);
        savepoint(scope);
    }

    private boolean wouldCommitOuterChanges() {
        return isInScope() && hasChanges();
    }

    /**
     * Record why the current scope cannot include the child's changes. If it has some
     * already, its commit fails.
     */
    public void restrict(String obstacle) {
        this.scopes.element().obstacle = obstacle;
    }

    public void setSuspended(boolean suspended) {
        this.scopes.element().suspended = suspended;
    }

    /**
     * Record that the method has returned within the current scope.
     * @param complete {@code false} if its result is still being computed
     */
    public void returned(byte @Nullable [] encoded, boolean complete) {
        this.reply = encoded;
        this.returned = complete ? Progress.COMPLETE : Progress.BEGUN;
    }

    /**
     * Return whether only the SQL of the current scope decides whether its commit is a
     * part of the call's work.
     */
    boolean dependsOnSql() {
        return this.method != null && this.returned == Progress.NONE
                && !hasChangedSince(this.savepoints.getOrDefault(this.scopes.element(), Pending.NONE));
    }

    /** Return what the current scope has to write before it commits. */
    public Changes prepare() {
        Scope scope = this.scopes.element();
        Pending before = this.savepoints.getOrDefault(scope, Pending.NONE);
        boolean changed = hasChangedSince(before);
        reject(changed ? scope.obstacle : null);
        boolean ofAdvice = this.inAdvice && this.returned == Progress.NONE
                && !(changed && (this.state != null || this.alarm != null || before.messages() > 0));
        if (scope.obstacle == null && this.scopes.size() == 1 && !ofAdvice) {
            scope.records = max(this.returned, Progress.BEGUN);
        }
        scope.carriesChanges = changed || isMethodsOwn(scope);
        scope.splits = this.method != null && scope.records != Progress.NONE && !scope.separate && !isMethodsOwn(scope)
                && !(changed && this.state != null);
        rejectSplit(scope.splits && this.state != null && this.committed == Committed.NOTHING);
        scope.obstacle = "that transaction is already being committed. Make the change earlier";
        return changes(scope.carriesChanges, scope.records, false);
    }

    private boolean isMethodsOwn(Scope scope) {
        return scope.records != Progress.NONE && this.returned != Progress.NONE;
    }

    public void scopeCommitted(boolean readOnly) {
        Scope scope = this.scopes.pop();
        this.savepoints.remove(scope);
        this.committed = max(this.committed, (scope.records != Progress.NONE) ? Committed.SQL
                : readOnly ? Committed.NOTHING : Committed.INDEPENDENT);
        this.split = scope.splits || (this.split && !scope.carriesChanges);
        record(scope.carriesChanges, scope.records);
        this.returned = isInScope() ? this.returned : Progress.NONE;
    }

    public void scopeRolledBack() {
        restore(Objects.requireNonNullElse(this.savepoints.remove(this.scopes.pop()), Pending.NONE));
        this.returnUndone |= this.returned != Progress.NONE && !isInScope();
        this.returned = isInScope() ? this.returned : Progress.NONE;
    }

    /** Return what has to be committed when the method returns an incomplete result. */
    public Changes suspend() {
        Changes first = changes(true, Progress.BEGUN, false);
        record(true, Progress.BEGUN);
        return first;
    }

    /**
     * Record that the state has changed since the call was suspended, which may be its
     * work.
     */
    public void changedMeanwhile() {
        this.committed = max(this.committed, Committed.CHANGES);
    }

    /** Record that another thread may have committed SQL or messages for the call. */
    void committedElsewhere() {
        this.committed = max(this.committed, Committed.SQL);
    }

    /** Return what remains to be committed for a call that has completed. */
    public Changes finish(byte @Nullable [] encoded) {
        boolean replaced = !Arrays.equals(this.reply, encoded);
        this.reply = encoded;
        Changes rest = changes(true, Progress.COMPLETE, replaced);
        record(true, Progress.COMPLETE);
        return rest;
    }

    /**
     * Return what has to be committed for a call that has failed, instead of its pending
     * changes.
     * @param encoded the failure as a reply, or {@code null} if it is not stored
     * @param business whether the failure is a business outcome, which a retry gets again
     */
    public Changes fail(byte @Nullable [] encoded, boolean business, String cause) {
        boolean begun = this.recorded == Progress.BEGUN;
        boolean last = business || hasLeftWork();
        return switch (this.trigger) {
            case Trigger.Key(Admission.Execute call) when begun || last && this.recorded == Progress.NONE ->
                new Changes(null, null, List.of(),
                        new Changes.KeyChange(call.key(), call.receipt().withReply(encoded), !last), false);
            case Trigger.Delivery(StoredMessage message) when begun -> new Changes(null, null,
                    List.of(new MessageChange.Abandon(deadLetter(message, UNFINISHED + " Cause: " + cause))), null,
                    false);
            case null, default -> Changes.NONE;
        };
    }

    /**
     * Return what has to be committed if the receiver has postponed its message, instead
     * of its pending changes. The receiver has requested a repetition, so that includes
     * any part that it has committed.
     */
    public Changes postpone() {
        return (this.trigger instanceof Trigger.Delivery(StoredMessage message) && this.recorded == Progress.BEGUN)
                ? new Changes(null, null, List.of(new MessageChange.Restore(message)), null, false) : Changes.NONE;
    }

    private boolean hasLeftWork() {
        return this.committed.compareTo(Committed.SQL) >= 0;
    }

    private Changes changes(boolean withPending, Progress next, boolean newReply) {
        boolean advances = next.compareTo(this.recorded) > 0;
        boolean complete = isComplete(next);
        List<MessageChange> all = new ArrayList<>(withPending ? this.messages : List.of());
        StoredMessage message = messageToConsume();
        if (message != null && this.recorded == Progress.BEGUN && !all.isEmpty()) {
            all.addFirst(new MessageChange.Require(deadLetter(message, UNFINISHED).withoutCompensation()));
        }
        if (message != null && advances) {
            all.addFirst(!complete ? new MessageChange.Begin(message, deadLetter(message, UNFINISHED))
                    : (this.recorded == Progress.NONE) ? new MessageChange.Consume(message)
                            : new MessageChange.Cancel(message.id()));
        }
        Assignment<@Nullable Instant> time = withPending ? this.alarm : null;
        boolean clearsAlarm = this.trigger instanceof Trigger.Alarm && advances && complete && time == null
                && !this.alarmReplaced;
        return new Changes(withPending ? this.state : null,
                clearsAlarm ? new Assignment<@Nullable Instant>(null) : time, all,
                (advances || newReply) ? keyToStore(complete) : null, this.deleted && complete);
    }

    private boolean isComplete(Progress next) {
        return next == Progress.COMPLETE;
    }

    private @Nullable StoredMessage messageToConsume() {
        return (this.trigger instanceof Trigger.Delivery(StoredMessage message)) ? message : null;
    }

    private static StoredMessage deadLetter(StoredMessage message, String cause) {
        return message.as(StoredMessage.Status.DEAD, message.attempts() + 1, cause);
    }

    private Changes.@Nullable KeyChange keyToStore(boolean complete) {
        return (this.trigger instanceof Trigger.Key(Admission.Execute call))
                ? new Changes.KeyChange(call.key(), call.receipt().withReply(complete ? this.reply : null), false)
                : null;
    }

    private void record(boolean withPending, Progress next) {
        this.recorded = max(this.recorded, next);
        if (withPending) {
            this.committed = max(this.committed, isComplete(next) ? Committed.EVERYTHING
                    : (next == Progress.BEGUN && hasChanges()) ? Committed.CHANGES : Committed.NOTHING);
            this.alarmReplaced |= this.alarm != null;
            restore(new Pending(null, null, 0, this.deleted && !isComplete(next)));
            this.savepoints.clear();
        }
    }

    private static <T extends Comparable<T>> T max(T one, T other) {
        return (one.compareTo(other) >= 0) ? one : other;
    }

}
