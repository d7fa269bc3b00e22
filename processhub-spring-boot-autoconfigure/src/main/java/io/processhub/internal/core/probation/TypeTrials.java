package io.processhub.internal.core.probation;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.ChildKey;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.probation.Loan.Result;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.restart.WorkStatus;
import io.processhub.internal.core.status.ProbationStatus;
import org.jspecify.annotations.Nullable;

/**
 * The trials of one child type on an unproven member. A <em>trial</em> borrows up to
 * three children, and fails if one of its {@linkplain Loan loans} does. After a pause,
 * the next trial borrows the failed children again, and tolerates their failures for
 * twice as long. Without evidence against this member, the type passes.
 */
final class TypeTrials {

    private static final int LOANS = 3;

    /** How long the first trial tolerates the failures of a child. */
    private static final Duration TOLERANCE = Duration.ofSeconds(8);

    /** The pause after the first failed trial. It doubles with each further one. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(100);

    /** How long the children of a passed trial stay if this member remains unproven. */
    private static final Duration KEEP_TIME = Duration.ofSeconds(20);

    /** How long a type still counts without an offer, which can miss a moving child. */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(2);

    /** The settling time after a failed trial, which lets returned children recover. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(20);

    private final LocalMember member;

    private final LocalChildren children;

    private final RegistryView view;

    private final String type;

    private final Map<ChildKey, Loan> loans = new TreeMap<>();

    /** The children that have failed here, and when. */
    private final Map<ChildKey, Instant> returned = new TreeMap<>();

    /** When each returned child was last seen running on another member. */
    private final Map<ChildKey, Instant> ranAt = new TreeMap<>();

    /**
     * The longest time for which a returned child was down elsewhere. If every move costs
     * that much, it is no fault of this member.
     */
    private Duration recovery = Duration.ZERO;

    private int failedTrials;

    /** When a trial last passed or failed. */
    private Instant endedAt = Instant.EPOCH;

    /** When the type last had a child that counts. */
    private Instant countedAt;

    private boolean passed;

    private @Nullable String lastError;

    TypeTrials(LocalMember member, LocalChildren children, RegistryView view, String type) {
        this.member = member;
        this.children = children;
        this.view = view;
        this.type = type;
        this.countedAt = member.now();
    }

    private List<ChildKey> loans(Result... results) {
        return this.loans.keySet().stream().filter((key) -> List.of(results).contains(loan(key).result())).toList();
    }

    private Loan loan(ChildKey key) {
        return Objects.requireNonNull(this.loans.get(key));
    }

    /** Add the children that are to run here, and those whose status is needed. */
    void addTo(Set<ChildKey> borrowed, Set<ChildKey> watched) {
        borrowed.addAll(loans(Result.OPEN, Result.PASSED));
        watched.addAll(this.loans.keySet());
        watched.addAll(this.returned.keySet());
    }

    void failed(ChildKey key, String error, boolean parked) {
        if (this.loans.containsKey(key)) {
            loan(key).failed(error, parked);
        }
    }

    boolean hasPassed() {
        return this.passed;
    }

    /**
     * Accept the trial of another member.
     * @param sameCode whether that outweighs the failures on this member
     */
    void share(boolean sameCode) {
        this.passed |= sameCode
                || this.failedTrials == 0 && this.loans.values().stream().allMatch((loan) -> loan.error() == null);
    }

    /** End the current trial without a result. */
    void cancel() {
        this.loans.clear();
    }

    /**
     * Return the loans, because an operator prevents moves. That excuses no failure.
     * @return why the type keeps this member unready, if it does
     */
    Optional<ProbationStatus> block() {
        cancel();
        this.countedAt = this.member.now();
        return objection("No trial can begin while moves are paused or all proven members are cordoned.")
            .filter(ProbationStatus::halted);
    }

    /**
     * Take the next step.
     * @param offers the children on the other members, in the order of preference
     * @param complete whether every member has made an offer. Until then, only a working
     * child begins a trial, because a missing offer may hold better ones than the rest.
     * @return why the type keeps this member unready, if it does
     */
    Optional<ProbationStatus> advance(Map<ChildKey, WorkStatus> offers, boolean complete) {
        this.loans.keySet().removeIf((key) -> offers.get(key) == WorkStatus.ON_LOAN);
        this.loans.forEach((key, loan) -> loan.check(this.children.get(key), this.view.get(key)));
        loans(Result.FAILED).forEach((key) -> this.returned.putIfAbsent(key, this.member.now()));
        this.returned.forEach((key, since) -> measureRecovery(key, since, offers.get(key)));
        // After two failed trials, an outage no longer excuses the type.
        if (!this.loans.isEmpty() || isStranding() || offers.values().stream().anyMatch(WorkStatus::counts)
                || (this.failedTrials >= 2 && offers.containsValue(WorkStatus.DOWN))) {
            this.countedAt = this.member.now();
        }
        if (this.passed && this.member.hasElapsed(KEEP_TIME, this.endedAt)) {
            // Other new members may need them.
            cancel();
        }
        else if (!this.passed && this.loans.isEmpty()) {
            if (complete || offers.containsValue(WorkStatus.WORKING)) {
                beginIfDue(offers);
            }
        }
        else if (!this.passed && loans(Result.OPEN).isEmpty()) {
            conclude(loans(Result.FAILED));
        }
        return objection(describeNextStep());
    }

    private void measureRecovery(ChildKey key, Instant returnedAt, @Nullable WorkStatus status) {
        if (status == WorkStatus.WORKING || status == WorkStatus.QUIET) {
            this.ranAt.put(key, this.member.now());
        }
        else if ((status == WorkStatus.DOWN || status == WorkStatus.STARTING)
                && !this.member.hasElapsed(FIRST_PAUSE, returnedAt)) {
            Duration down = Duration.between(this.ranAt.getOrDefault(key, returnedAt), this.member.now());
            this.recovery = Collections.max(List.of(this.recovery, down));
        }
    }

    private boolean isStranding() {
        return this.returned.keySet().stream().anyMatch(this.children::isStuck);
    }

    private Instant nextTrial() {
        return this.endedAt.plus(FIRST_PAUSE.multipliedBy(1L << this.failedTrials).dividedBy(2));
    }

    private void beginIfDue(Map<ChildKey, WorkStatus> offers) {
        List<ChildKey> down = withStatus(WorkStatus.DOWN, this.returned.keySet(), offers);
        // A few children that fail elsewhere too are no evidence against this member.
        boolean explained = !down.isEmpty() && down.size() < LOANS && down.size() == this.returned.size();
        // This release may have damaged the states of children that stay down.
        List<ChildKey> selected = (down.size() >= LOANS) ? down : select(offers);
        if ((this.member.now().isBefore(nextTrial()) && !explained) || isStranding() || selected.isEmpty()) {
            return;
        }
        Duration tolerance = TOLERANCE.multipliedBy(1L << this.failedTrials).plus(this.recovery.multipliedBy(2));
        selected.stream().limit(LOANS).forEach((key) -> this.loans.put(key, new Loan(this.member, tolerance)));
        this.returned.keySet().retainAll(down);
        this.ranAt.keySet().retainAll(down);
    }

    /** Select the failed children if they work again, and otherwise the best ones. */
    private List<ChildKey> select(Map<ChildKey, WorkStatus> offers) {
        List<ChildKey> again = this.returned.keySet()
            .stream()
            .filter((key) -> offers.getOrDefault(key, WorkStatus.DOWN).canBeBorrowed())
            .toList();
        WorkStatus best = offers.values()
            .stream()
            .filter(WorkStatus::canBeBorrowed)
            .min(Enum::compareTo)
            .orElse(WorkStatus.WORKING);
        return again.isEmpty() ? withStatus(best, offers.keySet(), offers) : again;
    }

    private static List<ChildKey> withStatus(WorkStatus status, Set<ChildKey> keys, Map<ChildKey, WorkStatus> offers) {
        return keys.stream().filter((key) -> offers.get(key) == status).toList();
    }

    private void conclude(List<ChildKey> failed) {
        this.endedAt = this.member.now();
        this.passed = failed.isEmpty();
        if (!this.passed) {
            this.failedTrials++;
            this.lastError = Objects.requireNonNullElse(loan(failed.getFirst()).error(), "It has not started.");
            this.member.warn("The children " + failed + " have failed their trial on this member, which stays unready."
                    + " They return to a proven member. Last error: " + this.lastError);
            cancel();
        }
    }

    private Optional<ProbationStatus> objection(String nextStep) {
        boolean halted = this.failedTrials > 0;
        String reason = "Type '" + this.type + (halted ? "' has failed its trial. " : "' is on trial. ") + nextStep;
        boolean excused = this.member.hasElapsed(halted ? RECOVERY_TIME : SETTLING_TIME, this.countedAt);
        return (this.passed || excused) ? Optional.empty()
                : Optional.of(new ProbationStatus(reason, this.lastError, halted));
    }

    private String describeNextStep() {
        if (!this.loans.isEmpty()) {
            return "The member is trying the children " + this.loans.keySet() + ".";
        }
        if (isStranding()) {
            return "Some of the children " + this.returned.keySet() + " are stuck until you stop the member.";
        }
        return !this.member.now().isBefore(nextTrial())
                ? "The member is waiting for a child that works and is not on loan."
                : "The children " + this.returned.keySet() + " have returned, and the next trial begins at "
                        + nextTrial().truncatedTo(ChronoUnit.SECONDS) + ".";
    }

}
