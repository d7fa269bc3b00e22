package io.processhub.internal.state;

import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.UUID;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StateEnvelope;
import io.processhub.internal.store.StoredMessage;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a call commits, and in which transaction.
 * <ul>
 * <li>Changes are pending until the call returns. If it throws, they are dropped.</li>
 * <li>An application transaction (a <em>scope</em>) that commits takes the pending
 * changes with it. One that rolls back drops those that were made within it.</li>
 * <li>A change is rejected within a scope that could not commit it atomically.</li>
 * <li>The call's <em>trigger</em>, which is its idempotency key, message or alarm, is
 * recorded by its first commit, so that no retry repeats that commit.</li>
 * <li>An inner scope is a side effect. It never records the trigger.</li>
 * </ul>
 * This class performs no I/O and reads no clock, and the simulation runs it unchanged. It
 * is not thread-safe.
 */
public final class CallTransaction {

    private static final String UNFINISHED = "The method committed a transaction of its own, and then failed or has not finished. A retry repeats that transaction. Annotate the method with @Transactional.";

    private final ChildKey child;

    private final Deque<Scope> scopes = new ArrayDeque<>(1);

    private final List<MessageChange> messages = new ArrayList<>(0);

    private @Nullable Assignment<byte @Nullable []> state;

    private @Nullable Assignment<@Nullable Instant> alarm;

    private @Nullable Trigger trigger;

    private byte @Nullable [] reply;

    private byte @Nullable [] storedReply;

    private boolean returned;

    private boolean triggerRecorded;

    private boolean tookEffect;

    private boolean split;

    private boolean committedEarly;

    /**
     * Whether the message has been replaced by a dead letter, which the end of the call
     * removes.
     */
    private boolean unfinished;

    /** What has caused a call, and must cause it only once. */
    public sealed interface Trigger {

        /** A call with an idempotency key. */
        record Key(StateJournal.Admission.Execute call) implements Trigger {
        }

        /** A stored message. */
        record Delivery(StoredMessage message) implements Trigger {
        }

        /** The child's alarm. */
        record Alarm(Instant time) implements Trigger {
        }

    }

    /** A new value, which may be {@code null}. */
    public record Assignment<T extends @Nullable Object>(T value) {
    }

    /** An idempotency key to store or remove. */
    public record KeyChange(UUID id, StateEnvelope.Receipt receipt, boolean removed) {
    }

    /** What one commit contains. A component is {@code null} if it does not change. */
    public record Changes(@Nullable Assignment<byte @Nullable []> state, @Nullable Assignment<@Nullable Instant> alarm,
            List<MessageChange> messages, @Nullable KeyChange key) {

        static final Changes NONE = new Changes(null, null, List.of(), null);

        public boolean isEmpty() {
            return this.state == null && this.alarm == null && this.messages.isEmpty() && this.key == null;
        }

    }

    private record Mark(@Nullable Assignment<byte @Nullable []> state, @Nullable Assignment<@Nullable Instant> alarm,
            int messages) {

        static final Mark EMPTY = new Mark(null, null, 0);

    }

    private static final class Scope {

        private final Mark start;

        private final IdentityHashMap<Object, Mark> savepoints = new IdentityHashMap<>(0);

        private @Nullable String obstacle;

        private boolean suspended;

        private boolean carriesChanges;

        Scope(Mark start, @Nullable String obstacle) {
            this.start = start;
            this.obstacle = obstacle;
        }

    }

    public CallTransaction(ChildKey child) {
        this.child = child;
    }

    public void triggeredBy(Trigger cause) {
        this.trigger = cause;
    }

    public @Nullable Trigger trigger() {
        return this.trigger;
    }

    /** Return the pending state, or {@code null} if it is unchanged. */
    public @Nullable Assignment<byte @Nullable []> state() {
        return this.state;
    }

    /** Return the pending alarm, or {@code null} if it is unchanged. */
    public @Nullable Assignment<@Nullable Instant> alarm() {
        return this.alarm;
    }

    public int messageCount() {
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

    private void beforeChange(boolean once) {
        Scope scope = this.scopes.peek();
        String obstacle = (scope == null) ? null : scope.suspended
                ? "the transaction is suspended (propagation NOT_SUPPORTED). Make the change within the transaction"
                : scope.obstacle;
        if (obstacle == null && once && this.trigger != null && isInInnerScope()) {
            obstacle = "a retry of this keyed call, message or alarm would repeat an inner transaction (propagation REQUIRES_NEW). Make the change in the outer transaction";
        }
        if (obstacle != null) {
            throw new ChildStateException(this.child,
                    "the change cannot be part of the current Spring transaction, because " + obstacle + ".", null);
        }
        this.split |= this.triggerRecorded && !this.returned;
    }

    private boolean hasPending() {
        return this.state != null || this.alarm != null || !this.messages.isEmpty();
    }

    private Mark mark() {
        return new Mark(this.state, this.alarm, this.messages.size());
    }

    private void restore(Mark mark) {
        this.state = mark.state();
        this.alarm = mark.alarm();
        this.messages.subList(mark.messages(), this.messages.size()).clear();
    }

    public boolean isInScope() {
        return !this.scopes.isEmpty();
    }

    /**
     * Record that an application transaction has begun.
     * @param obstacle why it cannot include the child's changes, or {@code null} if it
     * can
     */
    public void begin(@Nullable String obstacle) {
        this.scopes.push(new Scope(mark(), (obstacle == null && wouldCommitOuterChanges())
                ? "an enclosing transaction has uncommitted changes to this child (propagation REQUIRES_NEW). Make all changes in one of the two transactions"
                : obstacle));
    }

    private boolean wouldCommitOuterChanges() {
        return isInScope() && hasPending();
    }

    private boolean isInInnerScope() {
        return this.scopes.size() > 1;
    }

    /**
     * Record why the current scope cannot include the child's changes, if that was not
     * known when it began.
     */
    public void restrict(String obstacle) {
        this.scopes.element().obstacle = obstacle;
    }

    public void setSuspended(boolean suspended) {
        this.scopes.element().suspended = suspended;
    }

    public void savepoint(Object savepoint) {
        this.scopes.element().savepoints.put(savepoint, mark());
    }

    public void rollBackTo(Object savepoint) {
        Scope scope = this.scopes.element();
        restore(scope.savepoints.getOrDefault(savepoint, scope.start));
    }

    /**
     * Record that the method has returned within the current scope, which then commits
     * its reply.
     * @param encoded the reply, or {@code null} if it is not known yet
     */
    public void returned(byte @Nullable [] encoded) {
        this.reply = encoded;
        this.returned = true;
    }

    /**
     * Return what the current scope has to write before it commits.
     * @param continues whether the method is known to make its changes after such a
     * transaction
     */
    public Changes prepare(boolean continues) {
        Scope scope = this.scopes.element();

        scope.carriesChanges = scope.obstacle == null
                && (hasPending() || !isInInnerScope() && (this.returned || !continues));
        scope.obstacle = "that transaction is already being committed. Make the change earlier";
        if (!scope.carriesChanges) {
            return Changes.NONE;
        }
        return isInInnerScope() ? new Changes(this.state, this.alarm, List.copyOf(this.messages), null)
                : changes(isConclusive());
    }

    public void committed() {
        Scope scope = this.scopes.pop();
        boolean carried = scope.carriesChanges;
        this.committedEarly |= carried && !scope.start.equals(Mark.EMPTY);
        if (carried && isInScope()) {
            restore(Mark.EMPTY);
        }
        else if (carried) {
            recordCommit(isConclusive());
        }
    }

    /**
     * A scope with nothing but SQL may be the call's whole work, or only its first step.
     */
    private boolean isConclusive() {
        return hasPending() || this.returned;
    }

    public void rolledBack() {
        restore(this.scopes.pop().start);
        this.returned &= isInScope();
        this.reply = this.returned ? this.reply : this.storedReply;
    }

    /**
     * Return what remains to be committed after the method has returned.
     * @param encoded the reply, or {@code null} if it is not known yet or is not stored
     */
    public Changes finish(byte @Nullable [] encoded) {
        this.reply = encoded;
        Changes rest = changes(true);
        recordCommit(true);
        return rest;
    }

    /**
     * Drop the pending changes of a method that has thrown, and return what has to be
     * committed instead.
     * @param failure the encoded failure, or {@code null} if it is not stored
     * @param repeatable whether a retry with the same key may execute the method again
     */
    public Changes fail(byte @Nullable [] failure, boolean repeatable) {
        dropPending();
        boolean usedUp = this.triggerRecorded && !this.tookEffect;
        return switch (this.trigger) {
            case Trigger.Key _ when !repeatable -> finish(failure);
            case Trigger.Key(StateJournal.Admission.Execute call) when this.triggerRecorded ->
                new Changes(null, null, List.of(), new KeyChange(call.key(), call.receipt(), true));

            case Trigger.Alarm(Instant time) when usedUp ->
                new Changes(null, new Assignment<@Nullable Instant>(time), List.of(), null);
            case null, default -> Changes.NONE;
        };
    }

    private void dropPending() {
        restore(Mark.EMPTY);
    }

    private Changes changes(boolean conclusive) {
        boolean clearsAlarm = this.trigger instanceof Trigger.Alarm && !this.triggerRecorded && this.alarm == null;
        List<MessageChange> all = new ArrayList<>(this.messages);
        StoredMessage consumed = messageToConsume();
        if (consumed != null) {
            all.addFirst(new MessageChange.Consume(consumed));
        }
        if (consumed != null && !conclusive) {
            all.add(new MessageChange.Send(
                    consumed.as(StoredMessage.Status.DEAD, consumed.attempts() + 1, UNFINISHED)));
        }
        if (this.unfinished && conclusive && this.trigger instanceof Trigger.Delivery(StoredMessage message)) {
            all.add(new MessageChange.Cancel(message.id()));
        }
        return new Changes(this.state, clearsAlarm ? new Assignment<@Nullable Instant>(null) : this.alarm, all,
                keyToStore());
    }

    private @Nullable StoredMessage messageToConsume() {
        return (this.trigger instanceof Trigger.Delivery(StoredMessage message) && !this.triggerRecorded) ? message
                : null;
    }

    private @Nullable KeyChange keyToStore() {
        return (this.trigger instanceof Trigger.Key(StateJournal.Admission.Execute call)
                && !(this.triggerRecorded && Arrays.equals(this.reply, this.storedReply)))
                        ? new KeyChange(call.key(), call.receipt().withReply(this.reply), false) : null;
    }

    private void recordCommit(boolean conclusive) {
        this.unfinished = !conclusive && (this.unfinished || !this.triggerRecorded);
        this.tookEffect |= isConclusive();
        this.triggerRecorded = true;
        this.storedReply = this.reply;
        restore(Mark.EMPTY);
    }

    /**
     * Return whether a part of the call has been committed, so that it must not be
     * repeated.
     */
    public boolean hasCommitted() {
        return this.triggerRecorded;
    }

    /**
     * Return whether the child's changes, or the method's own transaction, have been
     * committed.
     */
    public boolean hasTakenEffect() {
        return this.tookEffect;
    }

    /**
     * Return whether the call made changes after its first commit, so that a crash could
     * separate them.
     */
    public boolean isSplit() {
        return this.split;
    }

    /**
     * Return whether a transaction, such as a repository's own, has committed changes
     * that were made before it began.
     */
    public boolean hasCommittedEarly() {
        return this.committedEarly;
    }

}
