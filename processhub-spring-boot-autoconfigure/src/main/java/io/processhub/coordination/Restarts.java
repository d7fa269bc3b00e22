package io.processhub.coordination;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.protocol.RegistryCommand;
import io.processhub.protocol.Signal;
import io.processhub.restart.RestartDecision;
import org.jspecify.annotations.Nullable;

/**
 * Follows the incarnations of this member's children: restarts them when their policies
 * say so, and tells of those that are parked.
 */
final class Restarts {

    /**
     * Time in which a bean is expected to be built; then the child is shown as starting.
     */
    private static final Duration SLOW = Duration.ofSeconds(1);

    /** Time after which a child that runs again is thought to have recovered. */
    private static final Duration RECOVERY = Duration.ofSeconds(2);

    private final HubState state;

    private final SequencedSet<ChildKey> starting = new LinkedHashSet<>();

    /** Types of permanent children that return at once, each told of once. */
    private final Set<String> returning = new HashSet<>();

    Restarts(HubState state) {
        this.state = state;
    }

    void begin() {
        this.state.later(SLOW, this::markSlow);
    }

    private void markSlow() {
        begin();
        for (ChildKey key : new ArrayList<>(this.starting)) {
            LocalChild child = this.state.children.get(key);
            if (child == null || child.isUp() || child.phase() != ChildPhase.RUNNING) {
                this.starting.remove(key);
            }
            else {
                child.markOverdue();
                this.state.work().soon(key);
            }
        }
        this.state.children.values()
            .stream()
            .filter((child) -> !child.isUp() && child.phase() == ChildPhase.RUNNING)
            .forEach((child) -> this.starting.add(child.key()));
    }

    void up(Signal.ChildUp signal) {
        LocalChild child = find(signal.key(), signal.epoch(), signal.incarnation());
        if (child != null) {
            this.state.arrivals.up(signal.key(), child.isArriving());
            child.markUp();
            if (this.starting.remove(signal.key())) {
                this.state.work().soon(signal.key());
            }
            if (child.hasRecovered(signal.incarnation())) {
                this.state.later(RECOVERY, () -> recovered(child, signal.incarnation()));
            }
        }
    }

    private void recovered(LocalChild child, int incarnation) {
        if (child.hasRecovered(incarnation)) {
            child.forgetError();
            this.state.work().soon(child.key());
        }
    }

    void stuck(Signal.ChildStuck signal) {
        LocalChild child = find(signal.key(), signal.epoch(), signal.incarnation());
        if (child != null && child.phase() == ChildPhase.STOPPING) {
            child.markOverdue();
            this.state.work().soon(signal.key());
            tell(new ProcessHubEvent.ChildStuck(signal.key(), signal.epoch(), signal.stack()));
        }
    }

    void exited(Signal.ChildExited signal) {
        LocalChild child = find(signal.key(), signal.epoch(), signal.incarnation());
        if (child == null || !child.phase().hasThread()) {
            return;
        }
        this.state.work().soon(signal.key());
        RestartDecision decision = child.exited(signal.reason(), this.state.now());
        if (decision instanceof RestartDecision.Restart restart) {
            if (child.returnsAtOnce(signal.reason(), this.state.now()) && this.returning.add(child.spec().type())) {
                this.state.warn("child " + child.key()
                        + " returned from its run method at once, and is started again and again, as it is permanent;"
                        + " if children of type " + child.spec().type()
                        + " may end, let their restart mode be transient");
            }
            this.state.later(restart.delay(), () -> restart(child, signal.incarnation()));
        }
        else if (decision instanceof RestartDecision.Park park && !child.isUnfit()) {
            tell(new ProcessHubEvent.ChildParked(signal.key(), signal.epoch(), park.error()));
        }
    }

    /**
     * Tells the holder of a claim, wherever it is, that its child is to be started anew:
     * the claim names an incarnation that has not been.
     */
    void restart(Signal.Restart wish) {
        ChildRecord row = this.state.view.row(wish.key());
        Claim claim = (row == null || row.isRemoved()) ? null : row.claimOf(wish.holder());
        if (claim == null || claim.epoch() != wish.epoch()) {
            return;
        }
        if (this.state.calls.isBusy(wish.key())) {
            this.state.later(this.state.settings.retryDelay(), () -> restart(wish));
            return;
        }
        this.state.calls.add(new RegistryCommand.Update(wish.key(), claim.member(), claim.epoch(), Claim.State.RUNNING,
                claim.incarnation() + 1, claim.error()));
    }

    private void restart(LocalChild child, int after) {
        boolean waits = child.phase() == ChildPhase.WAITING && child.incarnation() == after;
        if (!waits || this.state.children.get(child.key()) != child) {
            return;
        }
        this.state.work().soon(child.key());
        if (this.state.quorums.isMissing() || child.isOffered()
                || !this.state.roles.permit(child.key(), child.current())) {
            child.awaitStart();
        }
        else {
            child.again(this.state.now());
            this.state.outbox().add(child.start());
            tell(new ProcessHubEvent.ChildRestarted(child.key(), child.epoch(), child.incarnation()));
        }
    }

    private @Nullable LocalChild find(ChildKey key, long epoch, int incarnation) {
        LocalChild child = this.state.children.get(key);
        return (child != null && child.is(epoch, incarnation)) ? child : null;
    }

    private void tell(ProcessHubEvent event) {
        this.state.tell(event);
    }

}
