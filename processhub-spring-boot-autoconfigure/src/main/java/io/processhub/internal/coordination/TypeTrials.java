package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.restart.ReplicaCondition;
import io.processhub.internal.restart.WorkStatus;
import io.processhub.internal.time.Backoff;
import org.jspecify.annotations.Nullable;

/**
 * The trials of one child type on an unproven member. A <em>trial</em> borrows a few
 * children. It passes if all that arrive run for ten seconds without a failure, and one
 * of them sends a heartbeat unless the type is idle. A child that fails becomes a
 * <em>suspect</em>: it returns, and has to pass a later trial unless it is down elsewhere
 * too.
 */
final class TypeTrials {

    private static final int LOANS = 3;

    /** How many suspects, and how many other tried children, are remembered. */
    private static final int REMEMBERED = 2 * LOANS;

    private static final Backoff DELAY = new Backoff(Duration.ofSeconds(10), 2, Duration.ofMinutes(5));

    /** A child that hangs is down until its deadline, so the next trial comes later. */
    private static final int FAILURES_PER_TIMEOUT = 3;

    /** How long the children of a passed trial stay if this member remains unproven. */
    private static final Duration KEEP_TIME = Duration.ofSeconds(20);

    /** How long a child may take to arrive, and then to work. */
    private static final Backoff DEADLINE = new Backoff(ReplicaCondition.STARTING_TIME, 2, Duration.ofMinutes(15));

    /** How long a requested child may seem immovable. It may only be slow to stop. */
    private static final Duration STOP_TIME = Duration.ofSeconds(20);

    /**
     * How long no member must offer a child before the type is skipped. A child that is
     * moving can be missed briefly.
     */
    private static final Duration SETTLING_TIME = Duration.ofSeconds(2);

    /** The settling time after a failed trial, which lets returned children recover. */
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(20);

    private final LocalMember member;

    private final LocalChildren children;

    private final String type;

    private final Map<ChildKey, Loan> loans = new TreeMap<>();

    private final SequencedSet<ChildKey> suspects = new LinkedHashSet<>();

    private final SequencedSet<ChildKey> tried = new LinkedHashSet<>();

    /** The suspects that are down on a proven member. */
    private Set<ChildKey> down = Set.of();

    /**
     * Whether the trials may have damaged those suspects, for example by their states. No
     * other children are borrowed then.
     */
    private boolean harmful;

    private Instant failedAt = Instant.EPOCH;

    private Instant nextTrial;

    /** When a child was last seen that works or may yet do so, and can move here. */
    private Instant countedAt;

    /** When a child last was sending heartbeats on another member, or needed none. */
    private Instant livelyAt = Instant.EPOCH;

    private int failedTrials;

    /** How many trials have had a child that did not arrive. */
    private int lateArrivals;

    /** How many trials have timed out with children that were as slow elsewhere. */
    private int slowStarts;

    /** How many children could not leave their members since one last arrived. */
    private int immovable;

    /** How many working children were stopped or moved on loan since one last failed. */
    private int stopped;

    /** Whether a child of the current trial has failed. */
    private boolean failed;

    /** Whether a child of the current trial has not arrived in time. */
    private boolean late;

    /** The children of the latest trial that have not worked in time. */
    private final Set<ChildKey> timedOut = new HashSet<>();

    /** When a trial last passed, or {@code null} if none has. */
    private @Nullable Instant passedAt;

    private boolean needsHeartbeat;

    /** Whether a child of the current trial has completed its work. */
    private boolean completed;

    /**
     * Whether a suspect has worked elsewhere and then failed here again, or has become
     * unreadable there. An outage on the other members no longer excuses the type then.
     */
    private boolean refuted;

    private boolean proven;

    /** The children that are still here although their loans have ended. */
    private List<ChildKey> unreturned = List.of();

    private @Nullable String lastFailure;

    TypeTrials(LocalMember member, LocalChildren children, String type) {
        this.member = member;
        this.children = children;
        this.type = type;
        this.nextTrial = member.now();
        this.countedAt = member.now();
    }

    /**
     * A borrowed child.
     *
     * @param since when it was requested, or when it arrived
     * @param retry whether it is a suspect that has worked elsewhere
     */
    private record Loan(Instant since, boolean arrived, boolean retry) {
    }

    /**
     * A child that can move to this member.
     *
     * @param borrower the unproven member that has it, which may be this one
     * @param extraMoves how many moves a loan would add to those of the deployment
     */
    record Candidate(ChildKey key, WorkStatus status, @Nullable MemberId borrower, int extraMoves) {
    }

    Set<ChildKey> loans() {
        return this.loans.keySet();
    }

    Stream<ChildKey> watched() {
        return Stream.of(loans(), this.suspects, this.tried).flatMap(Collection::stream);
    }

    /**
     * Take the next step.
     * @param exists tests whether a child still exists and is not paused
     */
    void advance(List<Candidate> candidates, Predicate<ChildKey> exists) {
        if (candidates.stream().anyMatch((child) -> child.status().counts() || mayStillStop(child))) {
            this.countedAt = this.member.now();
        }
        if (candidates.stream()
            .map(Candidate::status)
            .anyMatch((status) -> status.isLively() && status != WorkStatus.QUIET)) {
            this.livelyAt = this.member.now();
        }
        this.suspects.removeIf(exists.negate());
        this.loans.keySet().removeIf(exists.negate());
        candidates.forEach(this::exclude);
        if (this.loans.isEmpty()) {
            judge(candidates.stream().filter((child) -> this.suspects.contains(child.key())).toList());
        }
        if (!this.proven) {
            List.copyOf(loans()).forEach(this::checkDeadline);
            conclude();
        }
        else if (this.passedAt != null && this.member.hasElapsed(KEEP_TIME, this.passedAt)) {
            // Other new members may need them.
            this.loans.clear();
        }
        this.unreturned = candidates.stream()
            .filter(this::isBorrowed)
            .map(Candidate::key)
            .filter((key) -> !loans().contains(key))
            .toList();
        // A child that has not returned may be stuck, and further ones would be too.
        if (!this.proven && this.loans.isEmpty() && !this.member.now().isBefore(this.nextTrial)
                && this.immovable < REMEMBERED && this.unreturned.isEmpty()) {
            begin(candidates);
        }
    }

    /** Learn from what the suspects do after their return. */
    private void judge(List<Candidate> returned) {
        this.down = returned.stream()
            .filter((child) -> child.status().isDown())
            .map(Candidate::key)
            .collect(Collectors.toSet());
        boolean unreadable = returned.stream().anyMatch((child) -> child.status() == WorkStatus.UNREADABLE);
        this.refuted |= unreadable;
        this.harmful = unreadable || this.down.size() >= LOANS;
        if (returned.stream().anyMatch((child) -> this.timedOut.contains(child.key()) && child.status().isLively())) {
            this.timedOut.clear();
        }
        else if (!this.timedOut.isEmpty() && this.member.hasElapsed(deadline(), this.failedAt)) {
            // They are no quicker elsewhere, so the deadline was too short.
            this.timedOut.clear();
            this.slowStarts++;
            this.failedTrials = 0;
            this.nextTrial = this.member.now();
        }
    }

    /** Stop waiting for a child that cannot come, or that has begun to fail elsewhere. */
    private void exclude(Candidate child) {
        if (mayStillStop(child)) {
            return;
        }
        if (child.status() == WorkStatus.IMMOVABLE) {
            this.suspects.remove(child.key());
        }
        boolean unavailable = !child.status().counts() && !this.suspects.contains(child.key())
                || child.borrower() != null && !isBorrowed(child);
        if (unavailable && this.loans.remove(child.key()) != null && child.status() == WorkStatus.IMMOVABLE) {
            this.immovable++;
        }
    }

    private boolean mayStillStop(Candidate child) {
        Loan loan = this.loans.get(child.key());
        return child.status() == WorkStatus.IMMOVABLE && loan != null
                && !this.member.hasElapsed(STOP_TIME, loan.since());
    }

    private void checkDeadline(ChildKey key) {
        Loan loan = this.loans.get(key);
        if (loan != null && !loan.arrived() && isHere(key)) {
            this.loans.put(key, new Loan(this.member.now(), true, loan.retry()));
            this.immovable = 0;
        }
        else if (loan != null && loan.arrived() && !isHere(key)) {
            // It was moved away manually, and must not be fetched again at once.
            this.loans.remove(key);
            this.nextTrial = this.member.now().plus(DELAY.initial());
        }
        else if (loan != null && !loan.arrived()
                && this.member.hasElapsed(DEADLINE.delay(this.lateArrivals + 1), loan.since())) {
            this.late = true;
            this.loans.remove(key);
        }
        else if (loan != null && loan.arrived() && !hasPassed(key) && isOverdue(key, loan)) {
            this.timedOut.add(key);
            fail(key, "it has not started, or has sent no heartbeat, within " + deadline().toSeconds() + " s");
        }
    }

    private Duration deadline() {
        return DEADLINE.delay(this.slowStarts + 1);
    }

    /** The deadline applies once to the creation of a child, and once to its run. */
    private boolean isOverdue(ChildKey key, Loan loan) {
        ReplicaCondition condition = Objects.requireNonNull(local(key)).condition();
        return condition.runTime(this.member.now()).compareTo(deadline()) >= 0
                || this.member.hasElapsed(deadline().multipliedBy(condition.isUp() ? 2 : 1), loan.since());
    }

    private @Nullable LocalChild local(ChildKey key) {
        LocalChild child = this.children.get(key);
        return (child != null && child.role() == Role.ACTIVE) ? child : null;
    }

    private boolean isBorrowed(Candidate child) {
        return this.member.self().equals(child.borrower());
    }

    private boolean isHere(ChildKey key) {
        return local(key) != null;
    }

    private boolean hasLasted(ChildKey key) {
        LocalChild child = local(key);
        return child != null && child.phase() != ChildPhase.PARKED && child.condition().hasLasted(this.member.now());
    }

    private boolean isLively(ChildKey key) {
        LocalChild child = local(key);
        return child != null && child.status(this.member.now()).isLively();
    }

    private boolean hasPassed(ChildKey key) {
        return hasLasted(key) && (!this.needsHeartbeat || this.completed || loans().stream().anyMatch(this::isLively));
    }

    /** End the trial once none of its children is undecided. */
    private void conclude() {
        if (!loans().stream().allMatch(this::hasPassed)) {
            return;
        }
        this.suspects.removeAll(loans());
        if (this.failed) {
            this.failedTrials += this.timedOut.isEmpty() ? 1 : FAILURES_PER_TIMEOUT;
            this.nextTrial = this.member.now()
                .plus(DELAY.delay(this.failedTrials))
                .plus(this.timedOut.isEmpty() ? Duration.ZERO : deadline());
        }
        this.lateArrivals += this.late ? 1 : 0;
        boolean passed = !this.failed && (this.completed || !this.loans.isEmpty());
        this.passedAt = passed ? this.member.now() : this.passedAt;
        this.proven = passed && this.down.containsAll(this.suspects);
        if (!this.proven) {
            this.loans.clear();
        }
        this.failed = false;
        this.late = false;
        this.completed = false;
    }

    /** Borrow some suspects, and fill the trial with the best other children. */
    private void begin(List<Candidate> candidates) {
        boolean impatient = this.member.hasElapsed(ReplicaCondition.STARTING_TIME, this.nextTrial);
        // In an outage, there is nothing to learn from children that are down.
        boolean onlyDown = this.harmful
                && (this.refuted || candidates.stream().anyMatch((child) -> child.status().counts()));
        Map<ChildKey, Candidate> available = new TreeMap<>();
        candidates.stream()
            .filter((child) -> this.harmful ? onlyDown && this.down.contains(child.key())
                    : child.status().counts() && child.borrower() == null
                            && (impatient || child.status() != WorkStatus.STARTING))
            .forEach((child) -> available.put(child.key(), child));
        List<Candidate> retries = this.suspects.stream()
            .flatMap((key) -> Stream.ofNullable(available.get(key)))
            .filter((child) -> impatient || child.status().hasLasted())
            .limit(LOANS - 1)
            .toList();
        if (retries.isEmpty() && !this.harmful && !this.down.containsAll(this.suspects) && !impatient) {
            return;
        }
        Stream<Candidate> others = available.values()
            .stream()
            .sorted(Comparator.comparing(Candidate::status)
                .thenComparing((child) -> this.tried.contains(child.key()))
                .thenComparingInt(Candidate::extraMoves));
        Stream.concat(retries.stream(), others).distinct().limit(LOANS).forEach((child) -> {
            boolean retry = this.suspects.contains(child.key()) && child.status().hasLasted()
                    && child.status().isLively();
            this.loans.put(child.key(), new Loan(this.member.now(), false, retry));
            remember(child.key(), this.tried);
        });
        this.timedOut.clear();
        this.needsHeartbeat = this.passedAt == null
                && (!this.member.hasElapsed(ReplicaCondition.IDLE_TIME, this.livelyAt)
                        || available.values().stream().anyMatch((child) -> child.status().isLively()));
    }

    private static void remember(ChildKey key, SequencedSet<ChildKey> keys) {
        keys.addLast(key);
        if (keys.size() > REMEMBERED) {
            keys.removeFirst();
        }
    }

    /** End the loan of a child that has failed here. */
    void fail(ChildKey key, String error) {
        Loan loan = this.loans.remove(key);
        if (loan != null) {
            this.refuted |= loan.retry();
            this.failed = true;
            this.failedAt = this.member.now();
            this.stopped = 0;
            this.proven = false;
            this.lastFailure = "Child '" + key + "' failed in its trial: " + error;
            remember(key, this.suspects);
            this.member.warn(this.lastFailure
                    + ". It returns to a proven member once it has ended, and this member stays unready.");
        }
    }

    /** End the current trial without a result. */
    void cancel() {
        this.loans.clear();
    }

    /** End the loan of a child that has completed its work. */
    void complete(ChildKey key) {
        this.completed |= this.loans.remove(key) != null;
    }

    /**
     * Count a child that was working when it was stopped. Several of them replace a
     * trial, because the application may never leave a child alone for long enough.
     */
    void stoppedWhileWorking() {
        this.completed |= ++this.stopped >= REMEMBERED;
    }

    /** Accept the work of children that no proven member can run. */
    void workedWithoutLoan() {
        this.proven |= hasFailed() && this.loans.isEmpty() && this.suspects.stream().allMatch(this::hasLasted);
    }

    /**
     * Return why the type keeps this member unready, or {@code null} if it does not.
     * @param answeredAt the time of the last request that all members have answered
     */
    @Nullable String objection(Instant answeredAt) {
        boolean counts = this.immovable < REMEMBERED
                && answeredAt.isBefore(this.countedAt.plus(hasFailed() ? RECOVERY_TIME : SETTLING_TIME));
        // Only an outage explains a failure here. Paused moves or a cordon do not.
        if (this.proven || !counts && !this.refuted && this.down.containsAll(this.suspects)) {
            return null;
        }
        return "type '" + this.type + "' has not worked on this member. " + describeNextStep()
                + ((this.lastFailure != null) ? " " + this.lastFailure : "");
    }

    /** Return whether a child has failed here, and no trial has proved the type since. */
    boolean hasFailed() {
        return !this.proven && this.lastFailure != null;
    }

    private String describeNextStep() {
        if (!this.loans.isEmpty()) {
            return "This member is trying " + loans() + ".";
        }
        if (this.harmful) {
            return "The children " + new TreeSet<>(this.down)
                    + " have failed on the other members since their trial. Check their states.";
        }
        if (this.unreturned.stream().anyMatch(this.children::isStuck)) {
            return "The borrowed children " + this.unreturned + " do not end, and are down until you stop this member.";
        }
        return this.member.now().isBefore(this.nextTrial)
                ? "The next trial begins in " + Duration.between(this.member.now(), this.nextTrial).toSeconds() + " s."
                : "This member is waiting for a child that works elsewhere and is not on loan.";
    }

}
