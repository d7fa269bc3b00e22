package io.processhub.internal.execution.child;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.ChildStateException;
import io.processhub.ChildWork;
import io.processhub.Claim;
import io.processhub.Handover;
import io.processhub.MemberId;
import io.processhub.ReceivedMessage;
import io.processhub.Role;
import io.processhub.internal.Values;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.execution.mailbox.Callbacks;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.execution.type.ChildTypes;
import org.jspecify.annotations.Nullable;

import org.springframework.util.Assert;

/**
 * The {@link ChildContext} of one incarnation. This class is thread-safe, because calls
 * to the child run concurrently with its {@code run} method.
 */
public final class IncarnationContext implements ChildContext<@Nullable Object> {

    private static final Instant LATEST_ALARM = Instant.parse("9999-12-31T23:59:59Z");

    private final ExecutionState executionState;

    private final ActingClaim acting;

    private final RunningWork work;

    private final ProgressBoard progress;

    private final Runnable onUse;

    private final @Nullable HeartbeatWatch heartbeats;

    private volatile boolean hasAlarms;

    private volatile boolean hasHandover;

    private volatile boolean ended;

    /**
     * The spec from the registry, replaced by the customized spec once the bean exists.
     */
    private volatile ChildSpec spec;

    /**
     * The current claim. It is replaced as a whole, so that the role and the epoch change
     * atomically.
     */
    private volatile Claim claim;

    private @Nullable Object args;

    private @Nullable Supplier<Callbacks> callbacks;

    /**
     * Create the context of an incarnation whose bean has not been created yet.
     * @param onUse called each time the child checks whether it is active, saves a
     * checkpoint or sleeps
     */
    IncarnationContext(Effect.StartChild start, ExecutionState executionState, ActingClaim acting, RunningWork work,
            ProgressBoard progress, Runnable onUse, @Nullable HeartbeatWatch heartbeats) {
        this.heartbeats = heartbeats;
        this.progress = progress;
        this.work = work;
        this.spec = start.spec();
        this.claim = start.claim();
        this.executionState = executionState;
        this.acting = acting;
        this.onUse = onUse;
    }

    ChildSpec spec() {
        return this.spec;
    }

    /**
     * Set the customized spec and the decoded arguments. Called on the child's thread
     * before the bean receives this context.
     */
    void built(ChildSpec customized, ChildTypes.Instance instance, Supplier<Callbacks> callbacks) {
        this.callbacks = callbacks;
        this.args = instance.args();
        this.hasAlarms = instance.bean() instanceof AlarmListener;
        this.hasHandover = instance.bean() instanceof Handover<?>;
        this.spec = customized;
    }

    /** Switch to another claim, and return whether the role has changed. */
    synchronized boolean changeClaim(Claim next) {
        Role before = this.claim.role();
        this.claim = next;
        notifyAll();
        return next.role() != before;
    }

    @Override
    public ChildKey key() {
        return this.spec.key();
    }

    @Override
    public @Nullable Object args() {
        return this.args;
    }

    @Override
    public Map<String, String> metadata() {
        return this.spec.metadata();
    }

    @Override
    public long epoch() {
        return this.claim.epoch();
    }

    @Override
    public int incarnation() {
        return this.claim.incarnation();
    }

    @Override
    public Role role() {
        return this.ended ? Role.PASSIVE : this.claim.role();
    }

    /** Stop the threads that outlive the child and only check its role. */
    void end() {
        this.ended = true;
    }

    @Override
    public void awaitActiveRole() throws InterruptedException {
        while (isActive()) {
            if (role() == Role.ACTIVE) {
                return;
            }
            awaitPromotion();
        }
        throw new InterruptedException("Child '" + key() + "' has to stop");
    }

    /** A stop interrupts only the main thread, so the others have to check for it. */
    private synchronized void awaitPromotion() throws InterruptedException {
        if (this.claim.role() != Role.ACTIVE) {
            TimeUnit.SECONDS.timedWait(this, 1);
        }
    }

    @Override
    public <T> T self(Class<T> listener) {
        Assert.state(this.callbacks != null, "self() is not available while the child's bean is being created");
        this.onUse.run();
        return this.callbacks.get().proxy(listener);
    }

    @Override
    public void heartbeat() {
        if (this.heartbeats != null) {
            this.heartbeats.beat();
        }
    }

    public Claim claim() {
        return this.claim;
    }

    @Override
    public MemberId member() {
        return this.claim.member();
    }

    @Override
    public boolean isActive() {
        this.onUse.run();
        return this.executionState.isActive();
    }

    @Override
    public void checkpoint(Object state) {
        this.onUse.run();
        if (!this.hasHandover) {
            throw new ChildStateException(key(),
                    "cannot be saved, because the child does not implement " + Handover.class.getName(), null);
        }
        // The checkpoints of a standby, and of one of several active replicas, are
        // ignored.
        if (this.acting.state() instanceof HandoverBinding handover) {
            handover.checkpoint(state);
        }
    }

    @Override
    public void save(Object state) {
        this.onUse.run();
        handover().save(state);
    }

    @Override
    public void saveAndWait(Object state) {
        this.onUse.run();
        HandoverBinding handover = handover();
        handover.save(state);
        handover.state().confirm();
    }

    HandoverBinding handover() {
        if (this.acting.state() instanceof HandoverBinding handover) {
            return handover;
        }
        throw this.acting.state().unsupported(Handover.class);
    }

    @Override
    public void setAlarm(Instant time) {
        Values.check(!time.isBefore(Instant.EPOCH) && !time.isAfter(LATEST_ALARM), "alarm", time,
                "a time from 1970 to 9999");
        changeAlarm(time);
    }

    @Override
    public void cancelAlarm() {
        if (alarm().isPresent() || !this.hasAlarms) {
            changeAlarm(null);
        }
    }

    private void changeAlarm(@Nullable Instant time) {
        if (!this.hasAlarms) {
            throw new ChildStateException(key(),
                    "an alarm cannot be set, because the child does not implement " + AlarmListener.class.getName(),
                    null);
        }
        this.acting.state().setAlarm(time);
    }

    @Override
    public Optional<ReceivedMessage> message() {
        return Optional.ofNullable(ChildIdentity.currentMessage());
    }

    @Override
    public ChildWork currentWork() {
        WorkHandle current = ChildIdentity.currentWork();
        if (current == null || !current.key().equals(key())) {
            throw new IllegalStateException("The current thread is executing no work of child '" + key()
                    + "'. Call currentWork() at the beginning of a call, message, alarm or run method,"
                    + " and pass the result to other threads.");
        }
        return current.publishingTo(this.progress, this.executionState::claimStatus);
    }

    @Override
    public Optional<Instant> alarm() {
        return Optional.ofNullable(this.acting.state().alarm());
    }

    @Override
    public AutoCloseable deferMove() throws InterruptedException {
        this.onUse.run();
        return this.work.beginSection(key(), () -> this.executionState.phase() == ExecutionState.Phase.RUNNING);
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        this.onUse.run();
        this.executionState.sleep(duration);
    }

}
