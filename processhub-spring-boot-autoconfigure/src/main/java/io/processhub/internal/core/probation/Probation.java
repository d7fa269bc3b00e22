package io.processhub.internal.core.probation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.membership.MembershipView;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.quorum.QuorumStatus;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.restart.WorkStatus;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.status.ProbationStatus;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a joining member {@link Member.Status#UNPROVEN} until it has shown that it can do
 * the work of the proven members. It borrows children of each type ({@link TypeTrials}),
 * and compares its sources ({@link SourceTrials}). Without a proven member, there is
 * nothing to prove.
 */
public final class Probation {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /** Each check makes all members scan their children. */
    private static final Duration INTERVAL_PER_CHILD = Duration.ofNanos(20_000);

    private static final ProbationStatus STARTING = ProbationStatus.waiting("The member has not begun its trial yet.");

    private final LocalMember member;

    private final LocalChildren children;

    private final Registry registry;

    private final QuorumStatus quorum;

    private final EffectiveSettings settings;

    private final MoveRequests moves;

    private final SourceTrials sources;

    private final Map<String, CoordinatorInput.SourceTried> triedSources = new HashMap<>();

    private final Map<String, TypeTrials> types = new TreeMap<>();

    /**
     * The members that were unproven together with this one, and have its version. Their
     * work is nothing to compare with.
     */
    private final Set<MemberId> peers = new HashSet<>();

    /** What each member has last offered. It is empty until the first trial begins. */
    private final Map<MemberId, Map<String, Map<ChildKey, WorkStatus>>> offers = new HashMap<>();

    private volatile Set<String> doubtedSources = Set.of();

    public Probation(LocalMember member, LocalChildren children, Registry registry, QuorumStatus quorum,
            EffectiveSettings settings, MoveRequests moves) {
        this.member = member;
        this.children = children;
        this.registry = registry;
        this.quorum = quorum;
        this.settings = settings;
        this.moves = moves;
        this.sources = new SourceTrials(member, registry.view());
    }

    private boolean isPending() {
        return this.member.membership().probations().containsKey(this.member.self());
    }

    /** Return the sources that have to be tried, or tried again. Thread-safe. */
    public Set<String> doubtedSources() {
        return this.doubtedSources;
    }

    /**
     * Return whether this member must withhold its status {@code UP}. A member that has
     * found no running member does not, although it is proven only with its quorum.
     */
    public boolean isUnproven() {
        MembershipView membership = this.member.membership();
        return isPending() && (membership.hasJoinedRunningMember() || !membership.knowsAllNodes());
    }

    public void begin() {
        this.settings.setProbation(STARTING);
        this.member.later(Duration.ZERO, this::checkPeriodically);
    }

    /**
     * Conclude at once if there is nothing to prove, so that a new hub starts quickly.
     */
    public void skipIfFirst() {
        if (isPending() && !isUnproven() && !this.quorum.isMissing()) {
            this.settings.setProbation(null);
        }
    }

    private void checkPeriodically() {
        if (isPending()) {
            this.member.later(CHECK_INTERVAL.plus(INTERVAL_PER_CHILD.multipliedBy(this.registry.view().size())),
                    this::checkPeriodically);
            if (!this.quorum.isMissing() && this.member.membership().knowsAllNodes()
                    && this.registry.firstSync().isComplete()) {
                check();
            }
        }
    }

    private void check() {
        MembershipView membership = this.member.membership();
        List<Member> proven = membership.staying()
            .stream()
            .filter((other) -> !other.isUnproven() && !membership.probations().containsKey(other.id()))
            .filter((other) -> !this.peers.contains(other.id()))
            .toList();
        ProbationStatus status = proven.isEmpty() ? null : membership.self().isUnproven() ? advance(proven) : suspend();
        this.settings.setProbation(status);
        if (status == null) {
            this.doubtedSources = Set.of();
            this.moves.keepBorrowed();
            this.types.values().forEach(TypeTrials::cancel);
            this.member.info("This member has proved itself, and now receives its share of the children.");
        }
        request();
    }

    private ProbationStatus suspend() {
        this.types.values().forEach(TypeTrials::cancel);
        return this.offers.isEmpty() ? STARTING : new ProbationStatus(
                "The member cannot continue its trial while it is cordoned or leaving.", null, true);
    }

    private @Nullable ProbationStatus advance(List<Member> proven) {
        boolean blocked = this.settings.areMovesPaused() || proven.stream().noneMatch(Member::isUp);
        Map<String, ProbationStatus> doubted = this.sources.objections(proven, this.triedSources);
        this.doubtedSources = doubted.keySet();
        List<ProbationStatus> objections = new ArrayList<>(doubted.values());
        boolean informed = this.member.membership()
            .others()
            .stream()
            .map(Member::id)
            .allMatch(this.offers::containsKey);
        this.types.forEach((type, trials) -> (blocked ? trials.block() : trials.advance(offered(type), informed))
            .ifPresent(objections::add));
        return objections.stream().reduce(ProbationStatus::and).orElse(informed ? null : STARTING);
    }

    /** Begin with the oldest member, because a deployment replaces that one next. */
    private Map<ChildKey, WorkStatus> offered(String type) {
        Map<ChildKey, WorkStatus> offered = new LinkedHashMap<>();
        for (Member other : this.member.membership().others()) {
            offered.putAll(this.offers.getOrDefault(other.id(), Map.of()).getOrDefault(type, Map.of()));
        }
        return offered;
    }

    private TypeTrials trialsOf(String type) {
        return this.types.computeIfAbsent(type,
                (_) -> new TypeTrials(this.member, this.children, this.registry.view(), type));
    }

    /** Apply the current loans here, and request them from the other members. */
    private void request() {
        Set<ChildKey> borrowed = new TreeSet<>();
        Set<ChildKey> watched = new TreeSet<>();
        this.types.values().forEach((trials) -> trials.addTo(borrowed, watched));
        this.moves.borrow(borrowed);
        List<String> passed = this.types.keySet().stream().filter((type) -> trialsOf(type).hasPassed()).toList();
        Message request = new Message.LoanRequest(this.member.self(), borrowed, watched, passed);
        this.member.membership().others().forEach((other) -> this.member.send(other.node(), request));
    }

    public void receive(Message.LoanOffer offer) {
        this.offers.put(offer.lender(), offer.children());
        offer.children().keySet().forEach(this::trialsOf);
    }

    public void receive(CoordinatorInput.SourceTried result) {
        this.triedSources.put(result.source(), result);
    }

    /** Share the results of a member that has joined with the same version. */
    public void receive(Message.LoanRequest request) {
        Member other = this.member.membership().findUp(request.borrower());
        if (isPending() && other != null
                && other.application().version().equals(this.member.membership().self().application().version())) {
            this.peers.add(other.id());
            request.passed().forEach((type) -> trialsOf(type).share(!other.application().version().isEmpty()));
        }
    }

    /**
     * Record a failure if it concerns a borrowed child.
     * @param parked whether the child's restart policy allows no further attempt
     */
    public void failed(ChildKey key, String error, boolean parked) {
        if (this.moves.borrowed().contains(key)) {
            this.types.values().forEach((trials) -> trials.failed(key, error, parked));
            request();
        }
    }

}
