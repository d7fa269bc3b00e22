package io.processhub.internal.coordination;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.protocol.CallMessage;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.StallStep;
import io.processhub.internal.protocol.VotingMessage;
import io.processhub.internal.registry.MembershipHandshake;
import io.processhub.internal.registry.Registry;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * What one member of a hub does next. Hears signals, answers effects; has no thread,
 * clock or randomness of its own, so the same signals at the same times give the same
 * effects. Must be called by one thread at a time.
 */
public final class HubCoordinator {

    private final HubSettings settings;

    private final LocalMember member;

    private final CoordinatorParts parts;

    private final MembershipHandshake introductions;

    private boolean begun;

    /** Everything is handed over that ends when it is told to. */
    private boolean drained;

    /** Whether this member keeps serving requests when it is drained. */
    private boolean stays;

    private volatile boolean ended;

    /**
     * Coordinator of a member that has just been started, perhaps where another one has
     * just ended, to which messages may still come.
     * @param view this member's copy of the registry, written by this coordinator only
     * @param wanted whether someone wants to hear of a kind of event that comes with
     * every change of the registry; what nobody wants to hear of is not told
     * @param firstSequence requests have greater numbers, so that an answer to that other
     * member is not taken for one to this
     */
    public HubCoordinator(HubSettings settings, Member self, RegistryView view,
            Predicate<Class<? extends ProcessHubEvent>> wanted, long firstSequence) {
        this.settings = settings;
        this.member = new LocalMember(self, firstSequence);
        this.parts = new CoordinatorParts(settings, this.member, view, wanted);
        this.introductions = new MembershipHandshake(this.member, this.parts.quorum.voting(), this.parts.registry,
                settings.helloInterval(), settings.retryDelay(), this::membersChanged);
    }

    /** Takes note of a signal; answers what to do, in this order. */
    public List<Effect> on(CoordinatorInput signal, Instant now) {
        return on(List.of(signal), now);
    }

    /**
     * Takes note of signals, in this order, then decides once for all of them: what is
     * heard together is acted on in one batch.
     */
    public List<Effect> on(List<CoordinatorInput> signals, Instant now) {
        this.member.itIs(now);
        if (!this.begun && signals.stream().anyMatch(CoordinatorInput.NodesChanged.class::isInstance)) {
            begin();
        }
        if (!this.ended) {
            this.member.timers().runDue(now, (action) -> this.member.survive("a timer failed", action));
        }
        signals.forEach((signal) -> this.member
            .survive("a signal could not be handled, " + signal.getClass().getSimpleName(), () -> hear(signal)));
        // who knows no nodes yet is not alone, and decides nothing
        if (this.begun && !this.ended) {
            this.member.survive("new members could not be looked at", this.introductions::tellChanges);
            this.member.survive("the rows could not be asked for", this.parts.registry.firstSync()::look);
            this.member.survive("the quorum could not be judged", this::lookAtQuorum);
            this.member.survive("children could not be settled", this::settle);
        }
        return this.member.outbox().take(this.parts.registry.publisher()::publish);
    }

    /** When a {@link CoordinatorInput.Tick} is due at the latest. */
    public Instant nextTick() {
        Instant next = this.member.timers().next();
        return (next == null || this.ended) ? Instant.MAX : next;
    }

    /** Whether it is known who runs on each node. May be asked from any thread. */
    public boolean isAcquainted() {
        return this.member.directory().isAcquainted();
    }

    /** Return whether it ignores all further requests. May be called from any thread. */
    public boolean hasEnded() {
        return this.ended;
    }

    /** What this member knows of the registry. */
    public Registry registry() {
        return this.parts.registry;
    }

    /** Which settings hold while those of the members differ. */
    public EffectiveSettings agreement() {
        return this.parts.agreement;
    }

    /** Members that this one sees, eldest first. May be asked from any thread. */
    public List<Member> members() {
        return this.member.directory().members();
    }

    /** Whether this member may run children. May be asked from any thread. */
    public Quorum quorum() {
        return this.parts.quorum.quorums().published();
    }

    /**
     * Whether children move, or are taken over, because members have come or gone. May be
     * asked from any thread.
     */
    public boolean isRedistributing() {
        return this.parts.rebalancing.isRunning();
    }

    /** Why the arbiter does not answer; null if it does. May be asked from any thread. */
    public @Nullable String arbiterTrouble() {
        return this.parts.quorum.trouble();
    }

    /**
     * Return how many children are stalled at each step. May be called from any thread.
     */
    public Map<StallStep, Integer> stalledChildren() {
        return this.parts.stalled.counts();
    }

    /** What is left to do when this member has ended, and nothing runs here any more. */
    public List<Effect> farewell() {
        return this.parts.quorum.farewell();
    }

    /** Whether starts and stops are refused. May be asked from any thread. */
    public boolean isRefusing() {
        return this.parts.quorum.quorums().isRefusing();
    }

    /**
     * How busy a member said it was, from 0 to 1; 0 if it has not. May be asked from any
     * thread.
     */
    public double load(MemberId member) {
        return this.parts.scoreboard.load(member);
    }

    /** How many children have a thread here, wait for one, or are parked here. */
    int localChildren() {
        return this.parts.children.size();
    }

    private void begin() {
        this.begun = true;
        this.introductions.begin();
        this.parts.registry.synchronizer().begin(this.parts.scan::lookNowAndThen);
        this.parts.restarts.begin();
        this.parts.stalled.begin();
        this.parts.quorum.begin();
    }

    private void lookAtQuorum() {
        if (this.parts.quorum.quorums().look()) {
            this.parts.starts.quorumChanged();
            if (this.parts.quorum.quorums().isMissing()) {
                this.parts.orders.quorumLost();
            }
            this.member.work().soon(this.parts.stops.keys());
            this.member.work().soon(this.parts.orders.keys());
            this.member.work().soon(this.parts.late.keys());
            this.parts.scan.lookAtAll();
        }
    }

    private void hear(CoordinatorInput signal) {
        if (this.ended) {
            if (signal instanceof CoordinatorInput.ChildExited exited) {
                this.parts.children.remove(exited.key());
            }
            return;
        }
        switch (signal) {
            case CoordinatorInput.NodesChanged nodes -> this.introductions.nodesChanged(nodes);
            case CoordinatorInput.Repartitioning parts -> this.parts.migration.repartitioning(parts.on());
            case CoordinatorInput.Absent absent -> this.introductions.absent(absent);
            case CoordinatorInput.Received received -> receive(received.message());
            case CoordinatorInput.Start start -> this.parts.starts.begin(start);
            case CoordinatorInput.GiveUp wish -> this.parts.late.giveUp(wish);
            case CoordinatorInput.Stop stop -> this.parts.stops.begin(stop);
            case CoordinatorInput.Update update -> this.parts.registry.updateRequests().begin(update);
            case CoordinatorInput.MapAnswered answered -> this.parts.answers.answered(answered);
            case CoordinatorInput.MapFailed failed -> this.parts.answers.failed(failed);
            case CoordinatorInput.MapRefused refused -> this.parts.answers.refused(refused);
            case CoordinatorInput.Scanned scanned -> this.parts.registry.synchronizer().scanned(scanned);
            case CoordinatorInput.ChildPrepared prepared -> this.parts.arrivals.prepared(prepared);
            case CoordinatorInput.MoveRefused refused -> this.parts.migration.refused(refused);
            case CoordinatorInput.ClaimSuperseded superseded -> this.parts.restarts.superseded(superseded);
            case CoordinatorInput.ChildFenced fenced -> this.parts.restarts.fenced(fenced);
            case CoordinatorInput.ChildUp up -> {
                this.parts.restarts.up(up);
                this.parts.orders.up(up.key());
                this.parts.stalled.started(up.key());
            }
            case CoordinatorInput.ChildExited exited -> this.parts.restarts.exited(exited);
            case CoordinatorInput.ChildStuck stuck -> this.parts.restarts.stuck(stuck);
            case CoordinatorInput.Ruled ruled -> this.parts.quorum.receive(ruled);
            case CoordinatorInput.Tick _ -> {
            }
            case CoordinatorInput.Lost _ -> lost();
            case CoordinatorInput.Load load -> this.parts.scoreboard.publish(load.load());
            case CoordinatorInput.Drain drain -> {
                this.stays = drain.stays();
                this.introductions.change((self) -> self.withStatus(Member.Status.DRAINING));
            }
            case CoordinatorInput.Cordon cordon -> this.introductions.cordon(cordon.on());
            case CoordinatorInput.Weight weight ->
                this.introductions.change((self) -> self.withWeight(weight.weight()));
            case CoordinatorInput.PauseMoves pause -> {
                this.parts.agreement.pauseMoves(pause.on());
                this.parts.scan.lookAtAll();
                this.introductions.greet();
            }
            case CoordinatorInput.Rebalance _ -> rebalanceEverywhere();
            case CoordinatorInput.Refresh _ -> this.introductions.refresh();
            case CoordinatorInput.Move move -> {
                // who came before must not make the wish forgotten
                this.introductions.tellChanges();
                this.parts.moveRequests.begin(move);
            }
            case CoordinatorInput.Restart restart -> this.parts.restarts.restart(restart);
            case CoordinatorInput.ResetClusterSize reset -> this.parts.quorum.resize(reset.members());
        }
    }

    private void receive(Message message) {
        switch (message) {
            case Message.Hello hello -> {
                this.introductions.receive(hello);
                this.parts.quorum.greet(hello.member().node());
                if (this.parts.agreement.hear(hello.profile())) {
                    this.parts.scan.lookAtAll();
                }
            }
            case Message.Goodbye goodbye -> {
                this.parts.quorum.gone(goodbye.member());
                this.introductions.receive(goodbye);
            }
            case Message.StartChildren start -> this.parts.orders.receive(start);
            case Message.StartAnswer answer -> this.parts.starts.receive(answer);
            case Message.MoveChild move -> {
                this.introductions.tellChanges();
                this.parts.moveRequests.receive(move);
            }
            case Message.Rebalance _ -> rebalance();
            case Message.Refresh _ -> this.member.tell(new ProcessHubEvent.RefreshWanted());
            case Message.PrepareChildren prepare -> this.parts.arrivals.receive(prepare);
            case Message.ChildrenPrepared prepared -> this.parts.migration.receive(prepared);
            case Message.Arrived arrived -> this.parts.migration.receive(arrived);
            case Message.Rows rows -> this.parts.registry.receive(rows);
            case Message.Rumours rumours -> this.parts.registry.receive(rumours);
            case Message.Digest digest -> this.parts.registry.synchronizer().receive(digest);
            case Message.SyncRequest request -> this.parts.registry.firstSync().receive(request);
            case Message.SyncEnd _ -> this.parts.registry.firstSync().end();
            case Message.Load load -> this.parts.scoreboard.receive(load);
            case Message.Takeovers takeovers -> this.parts.crashes.receive(takeovers);
            case VotingMessage voting -> {
                this.parts.quorum.receive(voting);
                if (voting instanceof VotingMessage.LeaseAnswer) {
                    this.parts.stops.leaseRenewed();
                }
            }
            case Message.Operate _, Message.PollSource _, Message.SourcePolled _, CallMessage _ -> {
                // they are carried past the coordinator
            }
        }
    }

    private void rebalanceEverywhere() {
        this.member.directory().others().forEach((other) -> this.member.send(other.node(), new Message.Rebalance()));
        rebalance();
    }

    /**
     * Every child here goes where the strategy wants it, also if it was moved by hand.
     */
    private void rebalance() {
        this.parts.moveRequests.forget();
        this.parts.scan.lookAtAll();
    }

    private void membersChanged() {
        this.parts.agreement.membersChanged();
        this.parts.quorum.membersChanged(this.settings.lease().trustConnectionRefused());
        this.parts.moveRequests.membersChanged();
        this.parts.starts.membersChanged();
        this.parts.registry.synchronizer().membersChanged();
        this.parts.rebalancing.membersChanged();
        this.parts.scoreboard.membersChanged();
        this.parts.quarantine.membersChanged();
        this.parts.scan.lookAtAll();
        this.member.later(this.settings.retryDelay(), this.parts.scan::lookAtAll);
        if (this.parts.quorum.voting().isRequired()) {
            this.member.later(this.parts.patience, this.parts.scan::lookAtAll);
        }
    }

    /** Nothing may run here any more, and nobody can be told. */
    private void lost() {
        this.ended = true;
        this.parts.children.stopAll();
        this.member.outbox().add(new Effect.Drained());
    }

    private void settle() {
        if (this.parts.reconciler.round()) {
            this.member.outbox().add(new Effect.GoOn());
        }
        this.parts.arrivals.flush();
        this.parts.quorum.flush();
        if (isDrained()) {
            // a goodbye frees what this member holds, but not children that do not stop
            this.ended = !this.stays && this.parts.children.runNothing();
            if (this.ended) {
                this.introductions.goodbye();
            }
            if (!this.drained) {
                this.member.outbox().add(new Effect.Drained());
            }
            else {
                this.member.note("the last child that did not stop has ended, and this member has left");
            }
            this.drained = true;
        }
    }

    /** Told once; then it goes on until the last child that does not stop has ended. */
    private boolean isDrained() {
        return this.member.isDraining() && (!this.drained || !this.stays && this.parts.children.runNothing())
                && this.parts.reconciler.hasHandedOver();
    }

}
