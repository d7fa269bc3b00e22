package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.probation.Probation;
import io.processhub.internal.core.probation.UntriedTypes;
import io.processhub.internal.core.protocol.CallMessage;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.quorum.QuorumStatus;
import io.processhub.internal.core.registry.MembershipHandshake;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.core.status.StallStep;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one member of a hub does next. The coordinator receives
 * {@linkplain CoordinatorInput inputs}, such as messages and requests, and returns
 * {@linkplain Effect effects}: actions for the caller to execute. It has no thread, clock
 * or randomness of its own, so the same inputs at the same times always produce the same
 * effects.
 * <p>
 * Unless a method states otherwise, it must be called by only one thread at a time.
 */
public final class HubCoordinator {

    private final HubSettings settings;

    private final LocalMember member;

    private final CoordinatorParts parts;

    private final MembershipHandshake handshake;

    private boolean begun;

    /** Whether all children have been handed over, except those that are stuck. */
    private boolean drained;

    /** Whether this member keeps serving requests after it has been drained. */
    private boolean stays;

    private volatile boolean ended;

    /**
     * Create the coordinator of a newly started member.
     * @param view this member's copy of the registry, written only by this coordinator
     * @param wanted tests whether an event type has a subscriber; events about individual
     * registry changes are published only to subscribers
     * @param firstSequence the lower bound for request numbers. This member may receive
     * responses meant for a previous member at the same address, and distinct numbers
     * keep it from mistaking them for its own.
     */
    public HubCoordinator(HubSettings settings, Member self, RegistryView view,
            Predicate<Class<? extends ProcessHubEvent>> wanted, long firstSequence) {
        this.settings = settings;
        this.member = new LocalMember(self, firstSequence);
        this.parts = new CoordinatorParts(settings, this.member, view, wanted);
        this.handshake = new MembershipHandshake(this.member, this.parts.quorum.voting(), this.parts.registry,
                settings.helloInterval(), settings.retryDelay(), this::membersChanged);
    }

    /**
     * Process the inputs in order, and then reconcile at most the given number of
     * children. Decisions are made once, after the last input, so that the resulting work
     * is batched. The returned actions include {@link Effect.ContinueWork} if more
     * remain.
     */
    public List<Effect> on(List<CoordinatorInput> signals, Instant now, int limit) {
        this.member.setNow(now);
        if (!this.begun && signals.stream().anyMatch(CoordinatorInput.NodesChanged.class::isInstance)) {
            begin();
        }
        if (!this.ended) {
            this.member.timers().runDue(now, (action) -> this.member.runGuarded("Failed to run a timer", action));
        }
        signals.forEach((signal) -> this.member
            .runGuarded("Failed to handle signal " + signal.getClass().getSimpleName(), () -> dispatch(signal)));
        // Decide nothing until the cluster has reported its nodes, because this member
        // would wrongly assume that it is alone.
        if (this.begun && !this.ended) {
            this.member.runGuarded("Failed to process membership changes", this.handshake::publishChanges);
            this.member.runGuarded("Failed to request the initial registry copy",
                    this.parts.registry.firstSync()::requestIfDue);
            this.member.runGuarded("Failed to evaluate the quorum", this::evaluateQuorum);
            this.member.runGuarded("Failed to reconcile children", () -> reconcile(limit));
        }
        return this.member.outbox().take(this.parts.registry.broadcaster()::publish);
    }

    /** Return the latest time at which the next {@link CoordinatorInput.Tick} is due. */
    public Instant nextTick() {
        Instant next = this.member.timers().next();
        return (next == null || this.ended) ? Instant.MAX : next;
    }

    /**
     * Return whether this member knows, for each Hazelcast node, which hub member runs on
     * it, if any. May be called from any thread.
     */
    public boolean knowsAllNodes() {
        return this.member.membership().knowsAllNodes();
    }

    /**
     * Return whether this coordinator has terminated and ignores further requests. May be
     * called from any thread.
     */
    public boolean hasEnded() {
        return this.ended;
    }

    /** Return whether children are waiting to be checked. */
    public boolean hasBacklog() {
        return !this.member.work().isEmpty() || !this.member.sweeps().isEmpty();
    }

    /** Return the duration of the lease, or {@code null} if none is needed. */
    public @Nullable Duration leaseDuration() {
        return this.parts.quorum.voting().isRequired() ? this.settings.lease().duration() : null;
    }

    public Registry registry() {
        return this.parts.registry;
    }

    /**
     * Return the settings in effect, which can differ from this member's own if the
     * members are configured differently.
     */
    public EffectiveSettings effectiveSettings() {
        return this.parts.effectiveSettings;
    }

    /** Return the visible members, oldest first. May be called from any thread. */
    public List<Member> members() {
        return this.member.membership().members();
    }

    /** Return the members that accept children. May be called from any thread. */
    public List<Member> acceptingMembers() {
        return this.member.membership().up();
    }

    /**
     * Return the quorum status, which determines whether this member may run children.
     * May be called from any thread.
     */
    public Quorum quorum() {
        return this.parts.quorum.status().published();
    }

    /**
     * Return whether children are being moved or taken over because of a membership
     * change. May be called from any thread.
     */
    public boolean isRedistributing() {
        return this.parts.rebalancing.isRunning();
    }

    /**
     * Return why the arbiter is unavailable, or {@code null} if it is available. May be
     * called from any thread.
     */
    public @Nullable String arbiterFailure() {
        return this.parts.quorum.arbiterFailure();
    }

    /**
     * Return the number of stalled children, grouped by what they are waiting for. May be
     * called from any thread.
     */
    public Map<StallStep, Integer> stalledChildren() {
        return this.parts.stalled.counts();
    }

    /** See {@link MembershipView#probations()}. May be called from any thread. */
    public Map<MemberId, ProbationStatus> probations() {
        return this.member.membership().probations();
    }

    /** Return why this member is not proven, if so. May be called from any thread. */
    public @Nullable ProbationStatus probation() {
        return probations().get(this.member.self());
    }

    /** See {@link Probation#doubtedSources()}. May be called from any thread. */
    public Set<String> doubtedSources() {
        return this.parts.probation.doubtedSources();
    }

    /** See {@link UntriedTypes}. May be called from any thread. */
    public Set<String> untriedTypes() {
        return this.parts.untried.get();
    }

    /** Return the status of the sources of all members. May be called from any thread. */
    public Map<String, SourceStatus> sources() {
        return this.member.membership().sources();
    }

    /**
     * Return the next request that records this member's departure with the arbiter, if
     * any. Send it once the member has terminated and no child is running on it.
     * @param response the response to the previous request, or {@code null} for the first
     */
    public Effect.@Nullable CallArbiter finalRequest(@Nullable ArbiterRecord response) {
        return this.parts.quorum.finalRequest(response);
    }

    /** Return how long to wait before the first {@link #finalRequest} is sent. */
    public Duration finalRequestDelay() {
        return Duration.ofMillis(this.parts.quorum.millisBeforeFinalRequest());
    }

    /** Return what the quorum currently restricts. May be called from any thread. */
    public QuorumRestrictions restrictions() {
        QuorumStatus status = this.parts.quorum.status();
        return new QuorumRestrictions(status.isRejecting(), status.isRejectingCalls(), status.isAwaitingAbsentVoters(),
                status.mayBeReplaced() && !this.ended, status.isCutOff() && !this.ended);
    }

    /**
     * Return whether one or more members would have a quorum after another has left. May
     * be called from any thread.
     */
    public boolean isQuorumAfterLeave(int remaining) {
        return this.parts.quorum.status().isQuorumAfterLeave(remaining);
    }

    /** Return whether a lost member may return. May be called from any thread. */
    public boolean missesMember() {
        return this.parts.registry.retention().missedMember();
    }

    /**
     * Return whether this member may be outdated after a pause. May be called from any
     * thread.
     */
    public boolean isRejoining() {
        return this.member.rejoining().isPending();
    }

    /**
     * Return the load that a member last reported, from 0 to 1, or 0 if it has reported
     * none. May be called from any thread.
     */
    public double load(MemberId member) {
        return this.parts.scoreboard.load(member);
    }

    /** Return the number of local children, including waiting and parked ones. */
    int localChildren() {
        return this.parts.children.size();
    }

    private void move(CoordinatorInput.Move move) {
        Runnable begin = () -> {
            // Process pending membership changes first, or they would cancel the move.
            this.handshake.publishChanges();
            this.parts.moveRequests.begin(move);
        };
        if (this.parts.children.has(move.key())) {
            begin.run();
        }
        else {
            this.parts.registry.freshReads().read(List.of(move.key()), MoveRequests.TIMEOUT, begin);
        }
    }

    private void begin() {
        this.begun = true;
        this.handshake.begin();
        this.parts.registry.synchronizer().begin(this.parts.scan::scanPeriodically);
        this.parts.limits.membersChanged();
        this.parts.restarts.begin();
        this.parts.stalled.begin();
        this.parts.untried.begin();
        this.parts.quorum.begin();
    }

    private void evaluateQuorum() {
        if (this.parts.quorum.status().update()) {
            this.parts.requests.quorumChanged(this.parts.quorum.status().isMissing());
            this.parts.scan.scanAll();
        }
        this.parts.probation.skipIfFirst();
        this.handshake.setUnproven(this.parts.probation.isUnproven());
    }

    private void dispatch(CoordinatorInput signal) {
        if (this.ended) {
            if (signal instanceof CoordinatorInput.ChildExited exited) {
                this.parts.children.remove(exited.key());
            }
            return;
        }
        switch (signal) {
            case CoordinatorInput.NodesChanged nodes -> this.handshake.nodesChanged(nodes);
            case CoordinatorInput.Repartitioning parts -> this.parts.migration.repartitioning(parts.on());
            case CoordinatorInput.Absent absent -> this.handshake.absent(absent);
            case CoordinatorInput.Received received -> receive(received.message());
            case CoordinatorInput.Start start -> this.parts.starts.begin(start);
            case CoordinatorInput.RollBackStart command -> this.parts.lateStarts.cancel(command);
            case CoordinatorInput.Stop stop -> {
                this.parts.lateStarts.cancel(stop);
                this.parts.stops.begin(stop);
            }
            case CoordinatorInput.SetPaused request -> this.parts.pauses.begin(request);
            case CoordinatorInput.Update update -> this.parts.updates.begin(update);
            case CoordinatorInput.MapResponse answered -> this.parts.mapResponses.onResponse(answered);
            case CoordinatorInput.MapFailed failed -> this.parts.mapResponses.failed(failed);
            case CoordinatorInput.MapRejected refused -> this.parts.mapResponses.onRejected(refused);
            case CoordinatorInput.Scanned scanned -> this.parts.registry.synchronizer().scanned(scanned);
            case CoordinatorInput.ScanFailed failed -> this.parts.registry.synchronizer().scanFailed(failed.scan());
            case CoordinatorInput.ChildPrepared prepared -> this.parts.arrivals.prepared(prepared);
            case CoordinatorInput.WorkEnded ended -> this.parts.migration.onWorkEnded(ended);
            case CoordinatorInput.MoveRejected refused -> this.parts.migration.onMoveRejected(refused);
            case CoordinatorInput.EpochsRequested request -> this.parts.restarts.requestEpochs(request);
            case CoordinatorInput.ClaimSuperseded superseded -> this.parts.restarts.superseded(superseded);
            case CoordinatorInput.ChildFenced fenced -> this.parts.restarts.fenced(fenced);
            case CoordinatorInput.ChildUp up -> {
                this.parts.restarts.up(up);
                this.parts.startHandler.up(up.key());
                this.parts.stalled.started(up.key());
            }
            case CoordinatorInput.Heartbeats heartbeats -> this.parts.restarts.heartbeats(heartbeats);
            case CoordinatorInput.BeginProbation _ -> {
                this.parts.probation.begin();
                this.handshake.setUnproven(true);
            }
            case CoordinatorInput.SourceTried tried -> this.parts.probation.receive(tried);
            case CoordinatorInput.SourceChanged changed -> {
                this.parts.effectiveSettings.setSourceStatus(changed.source(), changed.status());
                this.handshake.broadcastHello();
            }
            case CoordinatorInput.ChildExited exited -> exited(exited);
            case CoordinatorInput.ChildStuck stuck -> this.parts.restarts.stuck(stuck);
            case CoordinatorInput.ArbiterResponse ruled -> this.parts.quorum.receive(ruled);
            case CoordinatorInput.ArbiterRead read -> this.parts.quorum.receive(read);
            case CoordinatorInput.CrashedPredecessors crashed -> this.parts.quorum.receive(crashed);
            case CoordinatorInput.Tick _ -> {
            }
            case CoordinatorInput.Resumed _ -> this.handshake.resumed();
            case CoordinatorInput.Lost _ -> lost();
            case CoordinatorInput.AddressLost address -> this.member.setAddressLost(address.lost());
            case CoordinatorInput.Load load -> this.parts.scoreboard.publish(load.load());
            case CoordinatorInput.Drain drain -> {
                this.stays = drain.stays();
                this.handshake.change((self) -> self.withStatus(Member.Status.DRAINING));
            }
            case CoordinatorInput.DrainTimeout drain -> {
                this.parts.limits.stopPacingMoves(drain.timeout().dividedBy(2));
                this.parts.migration.awaitSuccessorsFor(drain.timeout().dividedBy(2));
            }
            case CoordinatorInput.Cordon cordon -> this.handshake.cordon(cordon.on(), cordon.starting());
            case CoordinatorInput.Weight weight -> this.handshake.change((self) -> self.withWeight(weight.weight()));
            case CoordinatorInput.PauseMoves pause -> {
                this.parts.effectiveSettings.pauseMoves(pause.on());
                this.parts.scan.scanAll();
                this.handshake.broadcastHello();
            }
            case CoordinatorInput.Rebalance _ -> rebalanceEverywhere();
            case CoordinatorInput.Refresh _ -> this.handshake.refresh();
            case CoordinatorInput.Move move -> move(move);
            case CoordinatorInput.Restart restart -> this.parts.restarts.restart(restart);
            case CoordinatorInput.ResetClusterSize reset -> this.parts.quorum.resize(reset.members());
        }
    }

    private void exited(CoordinatorInput.ChildExited exit) {
        LocalChild child = this.parts.children.find(exit.key(), exit.epoch(), exit.incarnation());
        boolean borrowed = child != null && child.phase().hasThread()
                && this.parts.moveRequests.borrowed().contains(exit.key());
        this.parts.restarts.exited(exit, borrowed);
        if (borrowed && child != null && (child.phase() == ChildPhase.PARKED
                || (child.phase() == ChildPhase.WAITING && !child.condition().isRunning()))) {
            this.parts.probation.failed(exit.key(),
                    (exit.reason() instanceof ExitReason.Failed failed) ? failed.error() : "It has returned at once.",
                    child.phase() == ChildPhase.PARKED);
        }
    }

    private void receive(Message message) {
        switch (message) {
            case Message.Hello hello -> {

                this.handshake.receive(hello);
                this.parts.quorum.sendVoterSet(hello.member().node());
                if (this.parts.effectiveSettings.mergePause(hello.profile())) {
                    this.parts.scan.scanAll();
                }
            }
            case Message.Goodbye goodbye -> {
                this.parts.quorum.memberDown(goodbye.member());
                this.handshake.receive(goodbye);
            }
            case Message.StartChildren start -> this.parts.startHandler.receive(start);
            case Message.StartResponse answer -> this.parts.starts.receive(answer);
            case Message.PinChild pin -> this.parts.moveRequests.receive(pin);
            case Message.MoveChild move -> {
                this.handshake.publishChanges();
                this.parts.moveRequests.receive(move);
            }
            case Message.Rebalance _ -> rebalance();
            case Message.Refresh _ -> this.member.publishEvent(new ProcessHubEvent.RefreshWanted());
            case Message.PrepareChildren prepare -> this.parts.arrivals.receive(prepare);
            case Message.ChildrenPrepared prepared -> this.parts.migration.receive(prepared);
            case Message.Arrived arrived -> this.parts.migration.receive(arrived);
            case Message.StartPermitRequest request -> this.parts.limits.receive(request);
            case Message.StartPermits permits -> this.parts.limits.receive(permits);
            case Message.PermittedMoves moves -> this.parts.limits.receive(moves);
            case Message.ActiveFailures failures -> this.parts.restarts.receive(failures);
            case Message.LoanRequest request -> {
                this.parts.lender.receive(request);
                this.parts.probation.receive(request);
            }
            case Message.LoanOffer offer -> this.parts.probation.receive(offer);
            case Message.Records rows -> this.parts.registry.receive(rows);
            case Message.GossipRecords rumours -> this.parts.registry.receive(rumours);
            case Message.Digest digest -> this.parts.registry.synchronizer().receive(digest);
            case Message.SyncRequest request -> this.parts.registry.firstSync().receive(request);
            case Message.SyncEnd _ -> this.parts.registry.firstSync().end();
            case Message.Load load -> this.parts.scoreboard.receive(load);
            case Message.Takeovers takeovers -> this.parts.crashes.receive(takeovers);
            case VotingMessage voting -> {
                this.parts.quorum.receive(voting);
                if (voting instanceof VotingMessage.LeaseResponse) {
                    this.parts.stops.leaseRenewed();
                    this.parts.pauses.leaseRenewed();
                }
            }
            case Message.Operate _, Message.PollSource _, Message.SourcePolled _, Message.Watching _,
                    Message.Progress _, Message.Withdrawn _, Message.Stalls _, Message.PollWorker _,
                    Message.WorkerStatus _, Message.RegistryBuckets _, CallMessage _, EntityMessage _, ErasureMessage _,
                    LimitMessage _ -> {
                // These messages bypass the coordinator.
            }
        }
    }

    private void rebalanceEverywhere() {
        this.member.membership().others().forEach((other) -> this.member.send(other.node(), new Message.Rebalance()));
        rebalance();
    }

    /**
     * Move every local child to its owner, including children that were moved manually.
     */
    private void rebalance() {
        this.parts.moveRequests.reset();
        this.parts.scan.scanAll();
    }

    private void membersChanged() {
        this.parts.effectiveSettings.membersChanged();
        this.parts.quorum.membersChanged(this.settings.lease().trustConnectionRefused());
        this.parts.moveRequests.membersChanged();
        this.parts.starts.membersChanged();
        this.parts.registry.synchronizer().membersChanged();
        this.parts.rebalancing.membersChanged();
        this.parts.scoreboard.membersChanged();
        this.parts.quarantine.membersChanged();
        this.parts.limits.membersChanged();
        this.parts.scan.scanAll();
        this.member.later(this.settings.retryDelay(), this.parts.scan::scanAll);
        if (this.parts.quorum.voting().isRequired()) {
            this.member.later(this.parts.freeClaimDelay, this.parts.scan::scanAll);
        }
    }

    /** Stop all children after losing the cluster. Other members cannot be notified. */
    private void lost() {
        this.ended = true;
        this.parts.children.stopAll();
        this.member.outbox().add(new Effect.Drained());
    }

    private void reconcile(int limit) {
        if (limit > 0 || !hasBacklog()) {
            this.member.sweeps().advance(limit);
            this.parts.reconciler.round(limit);
        }
        this.parts.arrivals.flush();
        this.parts.limits.flush();
        this.parts.quorum.flush();
        if (hasBacklog()) {
            this.member.outbox().add(new Effect.ContinueWork());
        }
        if (isDrained()) {
            // Announce the departure only after stuck children have ended, because other
            // members would then start them a second time.
            this.ended = !this.stays && this.parts.children.noneHasThread();
            if (this.ended) {
                this.handshake.goodbye();
            }
            if (!this.drained) {
                this.member.outbox().add(new Effect.Drained());
            }
            else {
                this.member.info("The last stuck child has ended, and this member has left the hub.");
            }
            this.drained = true;
        }
    }

    /**
     * Return whether the drain has progress to report. This is the case when the children
     * have been handed over, and again when the last stuck child has ended.
     */
    private boolean isDrained() {
        return this.member.isDraining() && (!this.drained || !this.stays && this.parts.children.noneHasThread())
                && this.parts.reconciler.hasHandedOver();
    }

}
