package io.processhub.internal.core.start;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.local.Arrivals;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.Relocations;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumStatus;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.restart.RestartDecision;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * Starts and restarts the children on this member. A child is restarted when its
 * arguments change, when a restart is requested, or as its restart policy specifies. An
 * event is published when a child is parked.
 */
public final class Restarts {

    /**
     * The time within which a bean is expected to be created. After that, the child is
     * reported as starting.
     */
    private static final Duration SLOW = Duration.ofSeconds(1);

    /**
     * How many children are reported as starting at a time, unless no start completes.
     * Children start in order, so the later ones mostly wait for a processor or for their
     * state. Two more writes for each of them would prolong that wait.
     */
    private static final int MIN_MARKS = 8;

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final QuorumStatus quorums;

    private final Roles roles;

    private final Arrivals arrivals;

    private final Quarantine quarantine;

    private final StartLimits limits;

    private final Relocations relocations;

    /** The policy for children whose spec has none. */
    private final RestartPolicy defaultPolicy;

    private final Duration retryDelay;

    /** The children that were starting at the last check, oldest first. */
    private final SequencedSet<ChildKey> starting = new LinkedHashSet<>();

    /** How many of them the next check may report. */
    private int marks = MIN_MARKS;

    /**
     * The child types for which the warning about an immediately returning {@code run}
     * method has been logged. It is logged only once per type.
     */
    private final Set<String> returning = new HashSet<>();

    public Restarts(LocalMember member, LocalChildren children, Registry registry, QuorumStatus quorums, Roles roles,
            Arrivals arrivals, Quarantine quarantine, StartLimits limits, Relocations relocations,
            RestartPolicy defaultPolicy, Duration retryDelay) {
        this.member = member;
        this.quarantine = quarantine;
        this.limits = limits;
        this.relocations = relocations;
        this.children = children;
        this.registry = registry;
        this.quorums = quorums;
        this.roles = roles;
        this.arrivals = arrivals;
        this.defaultPolicy = defaultPolicy;
        this.retryDelay = retryDelay;
    }

    public void begin() {
        this.member.later(SLOW, this::markSlow);
    }

    private void markSlow() {
        begin();
        int marked = 0;
        for (ChildKey key : new ArrayList<>(this.starting)) {
            LocalChild child = this.children.get(key);
            if (child == null || !child.isStarting()) {
                this.starting.remove(key);
            }
            else if (!child.run().isOverdue() && (child.phase() == ChildPhase.QUEUED || marked++ < this.marks)) {
                child.run().markOverdue();
                this.member.work().soon(key);
            }
        }
        this.marks = (marked > this.marks) ? 2 * this.marks : MIN_MARKS;
        this.children.all().filter(LocalChild::isStarting).forEach((child) -> this.starting.add(child.key()));
    }

    public void up(CoordinatorInput.ChildUp signal) {
        LocalChild child = this.children.find(signal.key(), signal.epoch(), signal.incarnation());
        if (child != null) {
            if (signal.heartbeatTimeout() != null && this.roles.overlaps(child)) {
                this.arrivals.beginConnecting(child);
            }
            else {
                this.arrivals.up(signal.key(), child.isArriving());
            }
            if (child.condition().hasSentHeartbeat()) {
                this.arrivals.endConnecting(child);
            }
            child.markUp(this.member.now(), signal.heartbeatTimeout());
            if (this.starting.remove(signal.key())) {
                this.member.work().soon(signal.key());
                this.marks = MIN_MARKS;
            }
            awaitRecovery(child);
        }
    }

    public void heartbeats(CoordinatorInput.Heartbeats signal) {
        LocalChild child = this.children.find(signal.key(), signal.epoch(), signal.incarnation());
        if (child != null && signal.quiet()) {
            child.condition().quiet(this.member.now());
        }
        else if (child != null) {
            child.condition().heartbeat();
            this.arrivals.endConnecting(child);
            tryRecover(child);
        }
    }

    /** Clear the problem of a child that has begun to run, once it has recovered. */
    void awaitRecovery(LocalChild child) {
        if (child.condition().problem() != null) {
            this.member.later(child.condition().recoveryTime(), () -> tryRecover(child));
        }
    }

    private void tryRecover(LocalChild child) {
        if (child.phase() == ChildPhase.RUNNING && child.condition().tryRecover(this.member.now())) {
            this.member.work().soon(child.key());
        }
    }

    public void stuck(CoordinatorInput.ChildStuck signal) {
        LocalChild child = this.children.find(signal.key(), signal.epoch(), signal.incarnation());
        if (child != null && child.phase() == ChildPhase.STOPPING) {
            child.run().markOverdue();
            this.member.work().soon(signal.key());
            this.member.publishEvent(new ProcessHubEvent.ChildStuck(signal.key(), signal.epoch(), signal.stack()));
        }
    }

    /**
     * Apply the restart policy to an instance that has ended.
     * @param borrowed whether it is on loan. Its failures then do not count on other
     * members, and it returns instead of being parked.
     */
    public void exited(CoordinatorInput.ChildExited signal, boolean borrowed) {
        LocalChild child = this.children.find(signal.key(), signal.epoch(), signal.incarnation());
        if (child == null || !child.phase().hasThread()) {
            return;
        }
        this.member.work().soon(signal.key());
        if (!(signal.reason() instanceof ExitReason.Stopped)) {
            // The upstream may admit this instance only once the old one has
            // disconnected.
            if (child.isArriving() && this.roles.overlaps(child)) {
                this.arrivals.beginConnecting(child);
            }
            this.arrivals.endConnecting(child);
        }
        RestartDecision decision = child.exited(signal.reason(), borrowed, this.member.now());
        recordExit(child, signal.reason(), decision);
        ChildRecord row = this.registry.view().get(signal.key());
        if (row != null && decision != null && !borrowed) {
            this.roles.shareFailures(row, child);
        }
        if (decision instanceof RestartDecision.Restart restart) {
            if (signal.reason() instanceof ExitReason.Completed
                    && child.condition().runTime(this.member.now()).compareTo(child.condition().policy().within()) < 0
                    && this.returning.add(child.spec().type())) {
                this.member.warn("Child " + child.key()
                        + " returned from its run method immediately and will be restarted repeatedly because it is"
                        + " permanent. If children of type " + child.spec().type()
                        + " are allowed to complete, set their restart mode to transient (processhub.restart.mode).");
            }
            this.member.later(restart.delay(), () -> restart(child, signal.incarnation()));
        }
        else if (decision instanceof RestartDecision.Park park && !child.needsRelocation() && !borrowed) {
            this.member.publishEvent(new ProcessHubEvent.ChildParked(signal.key(), signal.epoch(), park.error()));
        }
    }

    public void receive(Message.ActiveFailures failures) {
        LocalChild child = this.children.get(failures.key());
        if (child != null && child.startId() == failures.startId()) {
            child.condition().adopt(failures.history(), this.member.now());
        }
    }

    private void recordExit(LocalChild child, ExitReason reason, @Nullable RestartDecision decision) {
        // A problem limits the length of its error.
        String error = (reason instanceof ExitReason.Failed failed) ? Claim.Problem.of(failed.error()).error() : null;
        Duration delay = (decision instanceof RestartDecision.Restart restart) ? restart.delay() : null;
        if (error != null || delay != null) {
            this.member.outbox().add(new Effect.RecordExit(child.key(), child.startId(), error, delay));
        }
    }

    /**
     * Request a restart by incrementing the incarnation number in the registry. The
     * member that runs the child restarts it when it sees the updated record.
     */
    public void restart(CoordinatorInput.Restart request) {

        ChildRecord row = this.registry.view().get(request.key());
        Claim claim = (row == null || row.isRemoved()) ? null : row.claimOf(request.holder());
        if (row == null || claim == null || claim.epoch() != request.epoch()) {
            return;
        }
        Map<MemberId, Long> others = new TreeMap<>();
        row.claims()
            .stream()
            .filter((other) -> request.all() && !other.equals(claim))
            .forEach((other) -> others.put(other.member(), other.incarnation() + 1L));
        submit(new RegistryCommand.Update(request.key(), claim.member(), claim.epoch(), Claim.State.RUNNING,
                claim.incarnation() + 1, claim.problem(), null, others));
    }

    private void submit(RegistryCommand command) {
        if (this.registry.calls().isBusy(command.key())) {
            this.member.later(this.retryDelay, () -> submit(command));
        }
        else {
            this.registry.calls().add(command);
        }
    }

    private void restart(LocalChild child, int after) {
        boolean waits = child.phase() == ChildPhase.WAITING && child.incarnation() == after;
        if (!waits || this.children.get(child.key()) != child) {
            return;
        }
        this.member.work().soon(child.key());
        ChildRecord row = this.registry.view().get(child.key());
        // Reconciliation passes the active role to the standby, and then restarts the
        // child.
        if (child.condition().yieldsToStandby() && row != null && this.roles.healthyStandby(row) != null
                || !mayStart(child)) {
            child.awaitStart();
        }
        else if (!enqueue(child, true)) {
            launch(child, true);
        }
    }

    private boolean mayStart(LocalChild child) {
        return !this.quorums.isMissing() && !child.isOffered() && this.roles.permit(child.key(), child.current());
    }

    /** Start a stopped child that stays on this member and may run under its claim. */
    public void startStopped(LocalChild child) {
        this.member.work().soon(child.key());
        if (!enqueue(child, child.condition().isBackingOff())) {
            launch(child, child.condition().isBackingOff());
        }
    }

    /**
     * Make a child wait if it needs a start permit, and return whether it does.
     * @param automatic whether the restart policy has caused the start
     */
    private boolean enqueue(LocalChild child, boolean automatic) {
        boolean queued = this.limits.enqueue(child, () -> startQueued(child, automatic));
        if (queued) {
            child.run().queue();
        }
        return queued;
    }

    /**
     * Start a child that has received a permit, and return whether that was possible.
     * Otherwise it is reconciled like any stopped child, and needs another permit.
     */
    private boolean startQueued(LocalChild child, boolean automatic) {
        if (child.phase() != ChildPhase.QUEUED || this.children.get(child.key()) != child) {
            return false;
        }
        this.member.work().soon(child.key());
        ChildRecord row = this.registry.view().get(child.key());
        Claim claim = (row == null || row.isRemoved() || row.isPaused()) ? null : row.claimOf(this.member.self());
        boolean undecided = this.member.rejoining().isPending() || this.quorums.isSuspended();
        if (claim == null || claim.epoch() != child.epoch() || undecided || !mayStart(child)) {
            child.awaitStart();
            return false;
        }
        launch(child, automatic);
        return true;
    }

    private void launch(LocalChild child, boolean automatic) {
        if (child.isArriving()) {
            this.arrivals.started(child.key());
        }
        child.nextIncarnation();
        this.children.start(child);
        if (automatic) {
            this.member
                .publishEvent(new ProcessHubEvent.ChildRestarted(child.key(), child.epoch(), child.incarnation()));
        }
    }

    /** Start the first incarnation of a child on this member. */
    public void start(ChildRecord row, Claim claim) {
        ChildSpec spec = row.spec();
        LocalChild child = new LocalChild(row, claim, policy(spec), this.registry.calls().taken(row, claim.epoch()));
        boolean arriving = child.isArriving();
        boolean held = this.quarantine.holds(child, claim);
        if (!held && this.relocations.hasFailedHere(row)) {
            child.relocateUnstarted();
            this.member.work().soon(spec.key());
            held = true;
        }
        if (!held && this.roles.isStandbyOfParked(row, claim)) {
            child.parkWithActive();
            held = true;
        }
        if (held || !enqueue(child, false)) {
            this.arrivals.started(spec.key());
        }
        if (held) {
            // The child is held back. Report its move as complete anyway, so that the
            // previous member does not wait for it.
            this.arrivals.up(spec.key(), arriving);
        }
        this.children.add(child);
    }

    /** Apply a changed spec. A child that is down is retried if its arguments changed. */
    public void change(ChildRecord row, LocalChild child) {
        boolean argsChanged = !Objects.equals(child.spec().args(), row.spec().args());
        child.change(row, policy(row.spec()));
        this.children.invalidatePlacement(row.key());
        if (argsChanged && !child.phase().hasThread()) {
            beginRestart(child);
        }
    }

    /** Return whether a child may be stopped in order to start again. */
    public boolean mayRestart(LocalChild child) {
        return child.phase() != ChildPhase.RUNNING || this.limits.admitsRestart(child);
    }

    /** Park a standby while the active replica is parked, and restart it afterward. */
    public void followActive(ChildRecord row, Claim claim, LocalChild child) {
        boolean parked = this.roles.isStandbyOfParked(row, claim);
        if (parked && child.phase() == ChildPhase.RUNNING) {
            this.children.stop(child);
        }
        else if (parked && child.phase().awaitsStart()) {
            child.parkWithActive();
        }
        else if (!parked && child.phase() == ChildPhase.PARKED && child.isParkedWithActive()
                && this.roles.liveActive(row) != null) {
            beginRestart(child);
        }
    }

    /**
     * Stop a child so that it restarts with its new arguments, handing over its state if
     * possible.
     */
    public void endOutdated(LocalChild child) {
        if (child.run().mayFreeze() && this.roles.handsOver(child)) {
            this.children.freeze(child, true);
        }
        else {
            this.children.stop(child);
        }
    }

    /**
     * Begin a requested restart. The new incarnation starts once the thread has ended.
     */
    public void beginRestart(LocalChild child) {
        child.requestRestart();
        child.clearSuspicion();
        if (child.run().isRunningOrFreezing()) {
            this.children.stop(child);
        }
        else if (child.phase() == ChildPhase.WAITING || child.phase() == ChildPhase.PARKED) {
            child.awaitStart();
        }
    }

    /**
     * Abort a child because another instance has opened its stored state under a greater
     * epoch. This member then tries to renew its claim under an even greater epoch. If
     * the registry no longer assigns the child to this member, the response shows which
     * member has it.
     */
    public void superseded(CoordinatorInput.ClaimSuperseded superseded) {
        LocalChild child = this.children.find(superseded.key(), superseded.epoch(), superseded.incarnation());
        if (child != null) {
            child.superseded(superseded.by());
            if (child.run().isRunningOrFreezing()) {
                this.children.abort(child);
            }
            this.member.work().soon(child.key());
        }
    }

    /** Renew the claim of a range while it keeps running. */
    public void requestEpochs(CoordinatorInput.EpochsRequested request) {
        LocalChild child = this.children.find(request.key(), request.epoch(), request.incarnation());
        if (child != null) {
            child.run().requestEpochs(request.above());
            this.member.work().soon(child.key());
        }
    }

    /**
     * Abort a child that has told the application that it is no longer active. The
     * application may have acted on that, so the same instance must never become active
     * again. If the child still belongs on this member, it is restarted.
     */
    public void fenced(CoordinatorInput.ChildFenced fenced) {
        LocalChild child = this.children.find(fenced.key(), fenced.epoch(), fenced.incarnation());
        if (child != null && child.run().isRunningOrFreezing()) {
            child.run().markFenced();
            this.children.abort(child);
        }
    }

    private RestartPolicy policy(ChildSpec spec) {
        return (spec.restart() != null) ? spec.restart() : this.defaultPolicy;
    }

}
