package io.processhub.internal.quorum;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.StrategyGuard;
import io.processhub.internal.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * Whether this member may decide and run children: it may while its lease is valid, and
 * for a short grace after, in which children wait in {@code isActive()}. Where no quorum
 * is needed, it always may.
 *
 * <p>
 * <b>A member that has lost its quorum</b> says so when the grace is over, by the event
 * {@code QuorumLost}. From then on it refuses starts and stops, stops its children, and
 * decides nothing ({@code coordination.Reconciler}). It keeps their claims: when it has a
 * quorum again, it starts those that nobody has taken over. The default strategy,
 * {@code divergence}, needs no quorum.
 */
public final class QuorumStatus {

    /** Leases for which a member that leaves waits for a quorum to agree to that. */
    private static final int PATIENCE = 10;

    /** Leases for which children stay suspended while all voters respond too late. */
    private static final int MAX_SUSPENSION = 5;

    /** Time after which a member that has never had a quorum says so. */
    private static final Duration LONG = Duration.ofSeconds(30);

    private final LocalMember member;

    private final LeaseTimes times;

    private final PartitionToleranceStrategy strategy;

    private final StrategyGuard guard;

    private final Voting voting;

    private final Lease lease;

    private Instant awakeSince = Instant.MIN;

    private Instant lastSeen = Instant.MIN;

    private Instant missingSince = Instant.MAX;

    private Instant leavingSince = Instant.MAX;

    private boolean held;

    private boolean everHeld;

    private boolean complained;

    private volatile @Nullable Quorum published;

    private volatile boolean refusing;

    /** Members that must be together, as far as that is known before the first look. */
    private final int requiredAtFirst;

    QuorumStatus(LocalMember member, LeaseTimes times, PartitionToleranceStrategy strategy, StrategyGuard guard,
            Voting voting, Lease lease) {
        this.member = member;
        this.times = times;
        this.strategy = strategy;
        this.guard = guard;
        this.voting = voting;
        this.lease = lease;
        this.requiredAtFirst = needed(strategy, guard, 1);
    }

    /**
     * Votes needed of some members, all if the strategy does not know: it must be safe.
     */
    static int needed(PartitionToleranceStrategy strategy, StrategyGuard guard, int members) {
        Integer quorum = guard.ask(() -> strategy.quorum(members));
        return (quorum == null) ? members : Math.max(0, quorum);
    }

    /**
     * Whether starts are refused before the first quorum; they wait for it if the
     * strategy does not know.
     */
    private boolean startupConfirm() {
        return Boolean.TRUE.equals(this.guard.ask(this.strategy::startupConfirm));
    }

    /** Whether there is none, so that nothing may be decided. */
    public boolean isMissing() {
        return this.voting.isRequired() && !this.held;
    }

    /**
     * Whether it has been missing for so long, since this member began to leave, that it
     * should not wait for it: the others may need its vote to have one again.
     */
    public boolean isGivenUp() {
        Duration patience = this.times.duration().multipliedBy(PATIENCE);
        Instant since = this.missingSince.isAfter(this.leavingSince) ? this.missingSince : this.leavingSince;
        return isMissing() && !since.equals(Instant.MAX) && !this.member.now().isBefore(since.plus(patience));
    }

    /** Whether starts are to wait for the first quorum. */
    public boolean isAwaited() {
        return isMissing() && !this.everHeld && !startupConfirm();
    }

    /** Whether starts and stops are refused. May be asked from any thread. */
    public boolean isRefusing() {
        return this.refusing;
    }

    /** As of now. May be asked from any thread. */
    public Quorum published() {
        Quorum known = this.published;
        if (known != null) {
            return known;
        }
        return new Quorum(this.requiredAtFirst == 0, this.member.directory().members().size(), this.requiredAtFirst);
    }

    /** What is answered for a child while the quorum is missing. */
    public ChildError refusal(ChildKey key) {
        Quorum quorum = published();
        return new ChildError.NoQuorum(key, quorum.visible(), quorum.required());
    }

    /**
     * Compares with the lease; answers whether quorum was lost or gained. A member that
     * slept gets the grace when it wakes: there may be news it has not read yet.
     */
    public boolean look() {
        if (!this.voting.isRequired()) {
            return false;
        }
        Duration longest = this.times.interval().multipliedBy(2);
        if (this.lastSeen == Instant.MIN || this.lastSeen.plus(longest).isBefore(this.member.now())) {
            this.awakeSince = this.member.now();
        }
        this.lastSeen = this.member.now();
        this.lease.endLimited();
        boolean leaves = this.member.isDraining();
        this.leavingSince = (leaves && this.leavingSince == Instant.MAX) ? this.member.now() : this.leavingSince;
        boolean before = this.held;
        this.missingSince = (before || this.missingSince == Instant.MAX) ? this.member.now() : this.missingSince;
        this.held = this.lease.isValid() || before && isInGrace();
        this.everHeld |= this.held;
        this.refusing = isMissing() && !isAwaited();
        publish();
        if (before != this.held) {
            tell();
        }
        else if (!this.everHeld && !this.complained && !this.member.now().isBefore(this.missingSince.plus(LONG))) {
            this.complained = true;
            this.member.warn("no quorum since this member came, and no children here until there is one: "
                    + published().lack() + silent());
        }
        return before != this.held;
    }

    private boolean isInGrace() {
        LeaseTimes lease = this.times;
        return this.member.now().isBefore(this.lease.until().plus(lease.grace()))
                || this.member.now().isBefore(this.awakeSince.plus(lease.wakingTime())) || isWaitingForAllVoters();
    }

    /**
     * With an arbiter every lease needs every voter, so a pause of any member lets the
     * leases of all lapse. Children stay suspended for as long as it takes that member to
     * respond or to be evicted, instead of being stopped and started again.
     */
    private boolean isWaitingForAllVoters() {
        VoterSet electorate = this.voting.electorate();
        if (electorate == null || !electorate.isRuled() || !electorate.hasVoter(this.member.self())) {
            return false;
        }
        Duration duration = this.times.duration();
        Instant leaseAgo = this.member.now().minus(duration);
        if (this.lease.until().isAfter(leaseAgo)) {
            return true;
        }
        return this.lease.until().isAfter(this.member.now().minus(duration.multipliedBy(MAX_SUSPENSION)))
                && (this.awakeSince.isAfter(leaseAgo) || LiveVoterSelector.voters(electorate)
                    .keySet()
                    .stream()
                    .allMatch((voter) -> this.lease.heard(voter).isAfter(leaseAgo.minus(duration))));
    }

    private void publish() {
        VoterSet electorate = this.voting.electorate();
        int visible = (electorate == null) ? this.member.directory().members().size() : this.lease.answering().size();
        int required = (electorate == null)
                ? needed(this.strategy, this.guard, this.member.directory().members().size()) : electorate.quorum();
        Quorum now = new Quorum(this.held, visible, required);
        if (!now.equals(this.published)) {
            this.published = now;
        }
    }

    private void tell() {
        Quorum now = published();
        this.member.tell(this.held ? new ProcessHubEvent.QuorumRegained(now.visible(), now.required())
                : new ProcessHubEvent.QuorumLost(now.visible(), now.required()));
        String silent = silent();
        if (!this.held && !silent.isEmpty()) {
            this.member.note("the quorum was lost" + silent);
        }
    }

    /** Who would have to be brought back, as the end of a sentence. */
    private String silent() {
        List<String> silent = this.voting.without(this.lease.answering());
        return silent.isEmpty() ? "" : "; these voters do not answer: " + silent;
    }

}
