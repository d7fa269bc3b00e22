package io.processhub.coordination;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.protocol.Agreement;
import io.processhub.protocol.CallMessage;
import io.processhub.protocol.Effect;
import io.processhub.protocol.Message;
import io.processhub.protocol.Signal;
import io.processhub.protocol.VotingMessage;
import io.processhub.registry.Introductions;
import io.processhub.registry.Registry;
import io.processhub.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * What one member of a hub does next. Hears signals, answers effects; has no thread,
 * clock or randomness of its own, so the same signals at the same times give the same
 * effects. Must be called by one thread at a time.
 */
public final class HubCoordinator {

    private final HubState state;

    private final StartRequests starts;

    private final StopRequests stops;

    private final StartOrders orders;

    private final Reconciler reconciler;

    private final Restarts restarts;

    private final Introductions introductions;

    private final Rebalancing rebalancing;

    private final MapAnswers answers;

    private boolean begun;

    /** Everything is handed over that ends when it is told to. */
    private boolean drained;

    private boolean ended;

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
        this.state = new HubState(settings, view, self, wanted, firstSequence);
        this.starts = new StartRequests(this.state);
        this.stops = new StopRequests(this.state);
        this.orders = new StartOrders(this.state);
        this.reconciler = new Reconciler(this.state, this.starts, this.orders, this.stops);
        this.restarts = new Restarts(this.state);
        this.introductions = new Introductions(this.state, this.state.voting, this.state.registry,
                settings.helloInterval(), settings.retryDelay(), this::membersChanged);
        this.answers = new MapAnswers(this.state, this.orders, this.stops);
        this.rebalancing = new Rebalancing(this.state, this.reconciler.scan()::isSettled);
    }

    /** Takes note of a signal; answers what to do, in this order. */
    public List<Effect> on(Signal signal, Instant now) {
        return on(List.of(signal), now);
    }

    /**
     * Takes note of signals, in this order, then decides once for all of them: what is
     * heard together is acted on in one batch.
     */
    public List<Effect> on(List<Signal> signals, Instant now) {
        this.state.itIs(now);
        if (!this.begun && signals.stream().anyMatch(Signal.NodesChanged.class::isInstance)) {
            begin();
        }
        if (!this.ended) {
            this.state.timers().runDue(now, (action) -> this.state.survive("a timer failed", action));
        }
        signals.forEach((signal) -> this.state
            .survive("a signal could not be handled, " + signal.getClass().getSimpleName(), () -> hear(signal)));
        // who knows no nodes yet is not alone, and decides nothing
        if (this.begun && !this.ended) {
            this.state.survive("new members could not be looked at", this.introductions::tellChanges);
            this.state.survive("the rows could not be asked for", this.state.registry.firstSync()::look);
            this.state.survive("the quorum could not be judged", this::lookAtQuorum);
            this.state.survive("children could not be settled", this::settle);
        }
        return this.state.outbox().take(this.state.registry.publisher()::publish);
    }

    /** When a {@link Signal.Tick} is due at the latest. */
    public Instant nextTick() {
        Instant next = this.state.timers().next();
        return (next == null || this.ended) ? Instant.MAX : next;
    }

    /** Whether it is known who runs on each node. May be asked from any thread. */
    public boolean isAcquainted() {
        return this.state.directory().isAcquainted();
    }

    /** What this member knows of the registry. */
    public Registry registry() {
        return this.state.registry;
    }

    /** Which settings hold while those of the members differ. */
    public Agreement agreement() {
        return this.state.agreement;
    }

    /** Members that this one sees, eldest first. May be asked from any thread. */
    public List<Member> members() {
        return this.state.directory().members();
    }

    /** Whether this member may run children. May be asked from any thread. */
    public Quorum quorum() {
        return this.state.quorums.published();
    }

    /**
     * Whether children move, or are taken over, because members have come or gone. May be
     * asked from any thread.
     */
    public boolean isRedistributing() {
        return this.rebalancing.isRunning();
    }

    /** Why the arbiter does not answer; null if it does. May be asked from any thread. */
    public @Nullable String arbiterTrouble() {
        return this.state.quorum.trouble();
    }

    /** What is left to do when this member has ended, and nothing runs here any more. */
    public List<Effect> farewell() {
        return this.state.quorum.farewell();
    }

    /** Whether starts and stops are refused. May be asked from any thread. */
    public boolean isRefusing() {
        return this.state.quorums.isRefusing();
    }

    /**
     * How busy a member said it was, from 0 to 1; 0 if it has not. May be asked from any
     * thread.
     */
    public double load(MemberId member) {
        return this.state.scoreboard.load(member);
    }

    /** How many children have a thread here, wait for one, or are parked here. */
    int localChildren() {
        return this.state.children.size();
    }

    private void begin() {
        this.begun = true;
        this.introductions.begin();
        this.state.registry.synchronizer().begin(this.reconciler.scan()::lookNowAndThen);
        this.restarts.begin();
        this.state.quorum.begin();
    }

    private void lookAtQuorum() {
        if (this.state.quorums.look()) {
            this.starts.quorumChanged();
            if (this.state.quorums.isMissing()) {
                this.orders.quorumLost();
            }
            this.state.work().soon(this.stops.keys());
            this.state.work().soon(this.orders.keys());
            this.state.work().soon(this.starts.late().keys());
            this.reconciler.scan().lookAtAll();
        }
    }

    private void hear(Signal signal) {
        if (this.ended) {
            if (signal instanceof Signal.ChildExited exited) {
                this.state.children.remove(exited.key());
            }
            return;
        }
        switch (signal) {
            case Signal.NodesChanged nodes -> this.introductions.nodesChanged(nodes);
            case Signal.Repartitioning parts -> this.reconciler.migration().repartitioning(parts.on());
            case Signal.Absent absent -> this.introductions.absent(absent);
            case Signal.Received received -> receive(received.message());
            case Signal.Start start -> this.starts.begin(start);
            case Signal.GiveUp wish -> this.starts.late().giveUp(wish);
            case Signal.Stop stop -> this.stops.begin(stop);
            case Signal.Update update -> this.state.registry.updateRequests().begin(update);
            case Signal.MapAnswered answered -> this.answers.answered(answered);
            case Signal.MapFailed failed -> this.answers.failed(failed);
            case Signal.MapRefused refused -> this.answers.refused(refused);
            case Signal.Scanned scanned -> this.state.registry.synchronizer().scanned(scanned);
            case Signal.ChildPrepared prepared -> this.state.arrivals.prepared(prepared);
            case Signal.MoveRefused refused -> this.reconciler.migration().refused(refused);
            case Signal.ClaimSuperseded superseded -> this.reconciler.superseded(superseded);
            case Signal.ChildFenced fenced -> this.reconciler.fenced(fenced);
            case Signal.ChildUp up -> {
                this.restarts.up(up);
                this.orders.up(up.key());
            }
            case Signal.ChildExited exited -> this.restarts.exited(exited);
            case Signal.ChildStuck stuck -> this.restarts.stuck(stuck);
            case Signal.Ruled ruled -> this.state.quorum.receive(ruled);
            case Signal.Tick _ -> {
            }
            case Signal.Lost _ -> lost();
            case Signal.Load load -> this.state.scoreboard.publish(load.load());
            case Signal.Drain _ -> this.introductions.change((self) -> self.withStatus(Member.Status.DRAINING));
            case Signal.Cordon cordon -> this.introductions.cordon(cordon.on());
            case Signal.Weight weight -> this.introductions.change((self) -> self.withWeight(weight.weight()));
            case Signal.PauseMoves pause -> {
                this.reconciler.pauseMoves(pause.on());
                this.introductions.greet();
            }
            case Signal.Rebalance _ -> this.reconciler.rebalanceEverywhere();
            case Signal.Refresh _ -> this.introductions.refresh();
            case Signal.Move move -> {
                // who came before must not make the wish forgotten
                this.introductions.tellChanges();
                this.reconciler.moveRequests().begin(move);
            }
            case Signal.Restart restart -> this.restarts.restart(restart);
            case Signal.ResetClusterSize reset -> this.state.quorum.resize(reset.members());
        }
    }

    private void receive(Message message) {
        switch (message) {
            case Message.Hello hello -> {
                this.introductions.receive(hello);
                this.state.quorum.greet(hello.member().node());
                if (this.state.agreement.hear(hello.profile())) {
                    this.reconciler.scan().lookAtAll();
                }
            }
            case Message.Goodbye goodbye -> {
                this.state.quorum.gone(goodbye.member());
                this.introductions.receive(goodbye);
            }
            case Message.StartChildren start -> this.orders.receive(start);
            case Message.StartAnswer answer -> this.starts.receive(answer);
            case Message.MoveChild move -> {
                this.introductions.tellChanges();
                this.reconciler.moveRequests().receive(move);
            }
            case Message.Rebalance _ -> this.reconciler.rebalance();
            case Message.Refresh _ -> this.state.tell(new ProcessHubEvent.RefreshWanted());
            case Message.PrepareChildren prepare -> this.state.arrivals.receive(prepare);
            case Message.ChildrenPrepared prepared -> this.reconciler.migration().receive(prepared);
            case Message.Arrived arrived -> this.reconciler.migration().receive(arrived);
            case Message.Rows rows -> this.state.registry.receive(rows);
            case Message.Rumours rumours -> this.state.registry.receive(rumours);
            case Message.Digest digest -> this.state.registry.synchronizer().receive(digest);
            case Message.SyncRequest request -> this.state.registry.firstSync().receive(request);
            case Message.SyncEnd _ -> this.state.registry.firstSync().end();
            case Message.Load load -> this.state.scoreboard.receive(load);
            case VotingMessage voting -> {
                this.state.quorum.receive(voting);
                if (voting instanceof VotingMessage.LeaseAnswer) {
                    this.stops.leaseRenewed();
                }
            }
            case Message.Operate _, CallMessage _ -> {
                // they are carried past the coordinator
            }
        }
    }

    private void membersChanged() {
        this.state.agreement.membersChanged();
        this.state.quorum.membersChanged(this.state.settings.lease().trustConnectionRefused());
        this.reconciler.moveRequests().membersChanged();
        this.starts.membersChanged();
        this.state.registry.synchronizer().membersChanged();
        this.rebalancing.membersChanged();
        this.state.scoreboard.membersChanged();
        this.reconciler.scan().lookAtAll();
        this.state.later(this.state.settings.retryDelay(), this.reconciler.scan()::lookAtAll);
        if (this.state.voting.isRequired()) {
            this.state.later(this.state.patience(), this.reconciler.scan()::lookAtAll);
        }
    }

    /** Nothing may run here any more, and nobody can be told. */
    private void lost() {
        this.ended = true;
        this.state.stopAll();
        this.state.outbox().add(new Effect.Drained());
    }

    private void settle() {
        if (this.reconciler.round()) {
            this.state.outbox().add(new Effect.GoOn());
        }
        this.state.arrivals.flush();
        this.state.quorum.flush();
        if (isDrained()) {
            // a goodbye frees what this member holds, but not children that do not stop
            this.ended = this.state.runsNothing();
            if (this.ended) {
                this.introductions.goodbye();
            }
            if (!this.drained) {
                this.state.outbox().add(new Effect.Drained());
            }
            else {
                this.state.note("the last child that did not stop has ended, and this member has left");
            }
            this.drained = true;
        }
    }

    /** Told once; then it goes on until the last child that does not stop has ended. */
    private boolean isDrained() {
        return this.state.isDraining() && (!this.drained || this.state.runsNothing())
                && (this.state.quorums.isMissing() || this.orders.isEmpty()) && this.state.hasHandedOver();
    }

}
