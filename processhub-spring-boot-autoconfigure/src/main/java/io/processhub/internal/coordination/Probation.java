package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.Role;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.EffectiveSettings;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.quorum.QuorumStatus;
import io.processhub.internal.registry.Registry;
import io.processhub.internal.restart.RestartHistory;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a joining member {@link Member.Status#UNPROVEN} until it has shown that it can do
 * the work of the others. It borrows children of each type ({@link TypeTrials}), and
 * compares its sources ({@link SourceTrials}). Members that start together have nothing
 * to prove.
 */
final class Probation {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** Each check makes all members scan their registries. */
    private static final Duration INTERVAL_PER_CHILD = Duration.ofNanos(20_000);

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final QuorumStatus quorum;

    private final EffectiveSettings settings;

    private final MoveRequests moves;

    private final TrialCandidates candidates;

    private final SourceTrials sources;

    private final Map<String, TypeTrials> types = new TreeMap<>();

    private volatile @Nullable String objection;

    private volatile boolean halted;

    private volatile Set<String> doubtedSources = Set.of();

    Probation(LocalMember member, LocalChildren children, Registry registry, QuorumStatus quorum,
            EffectiveSettings settings, MoveRequests moves, TrialCandidates candidates) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.quorum = quorum;
        this.settings = settings;
        this.moves = moves;
        this.candidates = candidates;
        this.sources = new SourceTrials(member, registry.view());
    }

    /** Return why this member is not proven, or null if it is. Thread-safe. */
    @Nullable String objection() {
        return this.objection;
    }

    /** Return whether a child or a source has failed on this member. Thread-safe. */
    boolean isHalted() {
        return this.halted;
    }

    /** Return the sources that have to be tried, or tried again. Thread-safe. */
    Set<String> doubtedSources() {
        return this.doubtedSources;
    }

    /**
     * Return whether this member must withhold its status {@code UP}. A member that has
     * found no running member does not, although it is proven only with its quorum.
     */
    boolean isUnproven() {
        MembershipView membership = this.member.membership();
        return this.objection != null && (membership.hasJoinedRunningMember() || !membership.knowsAllNodes());
    }

    void begin() {
        this.objection = "this member has not compared itself with the others yet.";
        this.member.later(Duration.ZERO, this::checkPeriodically);
    }

    private void checkPeriodically() {
        if (this.objection != null) {
            this.member.later(CHECK_INTERVAL.plus(INTERVAL_PER_CHILD.multipliedBy(this.registry.view().size())),
                    this::checkPeriodically);
            check();
        }
    }

    void receive(Message.LoanOffer offer) {
        this.candidates.receive(offer);
    }

    void receive(CoordinatorInput.SourceTried result) {
        this.sources.receive(result);
    }

    /**
     * Conclude at once if there is nothing to prove, so that a new hub starts quickly.
     */
    void skipIfFirst() {
        if (this.objection != null && !isUnproven() && !this.quorum.isMissing()) {
            this.objection = null;
        }
    }

    private void check() {
        MembershipView membership = this.member.membership();
        if (!membership.self().isUnproven()) {
            this.types.values().forEach(TypeTrials::cancel);
            this.moves.borrow(Set.of());
            this.objection = "this member cannot prove itself while it is cordoned or leaving.";
            return;
        }
        Map<String, List<TypeTrials.Candidate>> found = (this.quorum.isMissing() || !membership.knowsAllNodes()
                || !this.registry.firstSync().isComplete()) ? null : this.candidates.find(watched());
        if (found == null) {
            return;
        }
        found.keySet()
            .forEach((type) -> this.types.computeIfAbsent(type,
                    (_) -> new TypeTrials(this.member, this.children, type)));
        Instant answeredAt = this.candidates.answeredAt();
        List<String> objections = new ArrayList<>();
        this.types.forEach((type, trials) -> {
            advance(trials, found.getOrDefault(type, List.of()));
            if (found.getOrDefault(type, List.of()).isEmpty() && worksHere(type)) {
                trials.workedWithoutLoan();
            }
            String unproven = found.containsKey(type) ? trials.objection(answeredAt) : null;
            if (unproven != null) {
                objections.add(unproven);
            }
        });
        Map<String, String> doubted = this.sources.objections();
        this.doubtedSources = doubted.keySet();
        objections.addAll(doubted.values());
        this.halted = this.types.values().stream().anyMatch(TypeTrials::hasFailed)
                || doubted.keySet().stream().anyMatch(this.sources::hasTried);
        this.objection = objections.isEmpty() ? null : String.join("; ", objections);
        if (this.objection == null) {
            this.moves.keepBorrowed();
            this.member.info("This member has proved itself, and now receives its share of the children.");
        }
        else {
            borrow();
        }
    }

    private void advance(TypeTrials trials, List<TypeTrials.Candidate> found) {
        trials.advance(this.settings.areMovesPaused() ? List.of() : found,
                (key) -> this.registry.view().find(key).filter((row) -> !row.isPaused()).isPresent());
        // A child can arrive after its loan has ended.
        found.stream()
            .map(TypeTrials.Candidate::key)
            .filter((key) -> !trials.loans().contains(key))
            .forEach(this.children::reconsider);
    }

    private boolean worksHere(String type) {
        return this.children.all()
            .anyMatch((child) -> child.spec().type().equals(type) && child.role() == Role.ACTIVE
                    && child.status(this.member.now()).hasLasted() && child.status(this.member.now()).isLively());
    }

    private Set<ChildKey> watched() {
        return this.types.values().stream().flatMap(TypeTrials::watched).collect(Collectors.toCollection(TreeSet::new));
    }

    private void borrow() {
        Set<ChildKey> loans = new TreeSet<>();
        this.types.values().forEach((trials) -> loans.addAll(trials.loans()));
        this.moves.borrow(loans);
        Message request = new Message.LoanRequest(this.member.self(), this.member.now().toEpochMilli(), loans,
                watched());
        this.member.membership().others().forEach((other) -> this.member.send(other.node(), request));
    }

    /** Handle a bean that was to be created before its child moves here. */
    void prepared(CoordinatorInput.ChildPrepared prepared) {
        String failure = prepared.failure();
        if (failure != null && this.moves.borrowed().contains(prepared.key())) {
            this.types.values().forEach((trials) -> trials.fail(prepared.key(), failure));
            borrow();
        }
    }

    /**
     * Handle the end of an instance.
     * @return whether it has failed on loan, and has to return instead of restarting
     */
    boolean exiting(LocalChild child, ExitReason reason) {
        TypeTrials trials = this.moves.borrowed().contains(child.key()) ? this.types.get(child.spec().type()) : null;
        if (trials == null) {
            return false;
        }
        if (RestartHistory.isDone(child.condition().policy(), reason)) {
            trials.complete(child.key());
        }
        else if (reason instanceof ExitReason.Stopped && child.condition().status(this.member.now()).isLively()) {
            trials.stoppedWhileWorking();
        }
        if (!child.condition().isFailure(reason, this.member.now())) {
            return false;
        }
        trials.fail(child.key(), (reason instanceof ExitReason.Failed failed) ? failed.error() : "it returned at once");
        borrow();
        return true;
    }

}
