package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Map;
import java.util.Set;

import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.SynchronizationStrategy;
import io.processhub.coordination.HubSettings;
import io.processhub.coordination.LeaseSettings;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.internal.protocol.OwnerStrategies;
import io.processhub.internal.protocol.SharedSettings;
import io.processhub.migration.ColdSwap;
import io.processhub.redundancy.Singularity;
import io.processhub.synchronization.PubSub;
import org.jspecify.annotations.Nullable;

/**
 * What members that join from now on go by: strategies, leases, clocks and their
 * application.
 */
final class Setup {

    private final Scheduler scheduler;

    private final @Nullable Bug bug;

    private final PartitionToleranceStrategy tolerance;

    private boolean awaitsApplications;

    private boolean differing;

    private Member.Application application = Member.Application.UNKNOWN;

    private Duration clocksOff = Duration.ofSeconds(2);

    private SynchronizationStrategy synchronization = new PubSub(Duration.ofSeconds(5));

    private MigrationStrategy migration = new ColdSwap(5);

    private RedundancyStrategy redundancy = new Singularity();

    private RestartPolicy restart = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 100, Duration.ofSeconds(4),
            RestartPolicy.Backoff.DEFAULT);

    private double failingStarts;

    private boolean calmChildren;

    private Duration mapDelay = Duration.ZERO;

    private LeaseSettings lease = LeaseSettings.DEFAULT;

    private Duration tombstoneRetention = HubSettings.TOMBSTONE_RETENTION;

    private @Nullable Moods moods;

    Setup(Scheduler scheduler, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
        this.scheduler = scheduler;
        this.bug = bug;
        this.tolerance = tolerance;
    }

    PartitionToleranceStrategy tolerance() {
        return this.tolerance;
    }

    RedundancyStrategy redundancy() {
        return this.redundancy;
    }

    /** Null if strategies never throw. */
    @Nullable Moods moods() {
        return this.moods;
    }

    /** Members go by different settings from now on, some by these and some by those. */
    void differ() {
        this.differing = true;
    }

    /** Virtual nodes of a member's own ring. */
    int ring(String name) {
        return (this.differing && name.hashCode() % 2 == 0) ? 16 : 32;
    }

    /** What a member tells the others, so that all go by the ring of the eldest. */
    private SharedSettings shared(String name) {
        return (!this.differing || this.bug == Bug.SETTINGS_UNTOLD) ? SharedSettings.NONE
                : new SharedSettings(Map.of("ring", String.valueOf(ring(name))),
                        (theirs) -> new OwnerStrategies(
                                new ConsistentHashing(Integer.parseInt(theirs.getOrDefault("ring", ""))),
                                this.redundancy));
    }

    HubSettings settings(String name) {
        return new HubSettings("sim", moody(DistributionStrategy.class, new ConsistentHashing(ring(name))),
                moody(RedundancyStrategy.class, this.redundancy), moody(MigrationStrategy.class, this.migration),
                moody(SynchronizationStrategy.class, this.synchronization),
                moody(PartitionToleranceStrategy.class, this.tolerance), this.lease, this.restart,
                HubSettings.HELLO_INTERVAL, HubSettings.RETRY_DELAY,
                (this.bug == Bug.NO_TOMBSTONES) ? Duration.ZERO : this.tombstoneRetention)
            .with(shared(name));
    }

    private <T> T moody(Class<T> contract, T strategy) {
        return (this.moods == null) ? strategy : this.moods.moody(contract, strategy);
    }

    /** Strategies of members that join from now on throw now and then. */
    void spoil(Set<String> thrown) {
        this.moods = new Moods(this.scheduler, thrown);
    }

    /** Members that join from now on have this version of the application. */
    void deploy(String version, String... types) {
        this.application = new Member.Application("sim", version, Set.of(types), Set.of(), "",
                this.scheduler.now().toEpochMilli());
    }

    Member.Application application() {
        return this.application;
    }

    /** How children of members that join from now on move. */
    void moveBy(MigrationStrategy strategy) {
        this.migration = strategy;
    }

    /** Leases of members that join from now on. */
    void leaseBy(LeaseSettings settings) {
        this.lease = settings;
    }

    /** When members that join from now on forget what was stopped. */
    void forgetAfter(Duration retention) {
        this.tombstoneRetention = retention;
    }

    /** How news spread among members that join from now on. */
    void spreadBy(SynchronizationStrategy strategy) {
        this.synchronization = strategy;
    }

    /**
     * Many children cannot be started, and are tried by another member then, as are those
     * that fail twice within a short time.
     */
    void failStarts() {
        this.failingStarts = 0.3;
        this.restart = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 1, Duration.ofSeconds(4),
                RestartPolicy.Backoff.DEFAULT, RestartPolicy.Escalation.RELOCATE);
    }

    boolean isStartFailing() {
        return this.failingStarts > 0 && this.scheduler.chance(this.failingStarts);
    }

    boolean areStartsFailing() {
        return this.failingStarts > 0;
    }

    void mendStarts() {
        this.failingStarts = 0;
    }

    /**
     * From now on children stop at once, and move when they are asked to: for stories
     * that count on how long that takes.
     */
    void calmChildren() {
        this.calmChildren = true;
    }

    /** Whether a child is slow to stop or spoils its move, which it does so often. */
    boolean isChildDifficult(double chance) {
        return !this.calmChildren && this.scheduler.chance(chance);
    }

    /**
     * How often a child asks for time before it moves: often where it is to be seen what
     * strategies are asked then.
     */
    double chanceOfDeferral() {
        return (this.moods == null) ? 0.1 : 0.4;
    }

    /** From now on the map answers so long after it has carried out a call. */
    void delayMapAnswers(Duration delay) {
        this.mapDelay = delay;
    }

    Duration mapDelay() {
        return this.mapDelay;
    }

    /** How many replicas children have, and what they are. */
    void replicateBy(RedundancyStrategy strategy) {
        this.redundancy = strategy;
    }

    boolean hasOneActive() {
        return this.redundancy.hasOneActive();
    }

    /** Epochs of what everyone has forgotten rest on clocks that are this good. */
    void setClocks(Duration mostOff) {
        this.clocksOff = mostOff;
    }

    SimClock newClock() {
        return isQuorate() ? SimClock.skewed(this.scheduler, this.clocksOff) : SimClock.exact(this.scheduler);
    }

    boolean isQuorate() {
        return this.tolerance.quorum(1) > 0;
    }

    /** Whether a database says who votes, so that nobody else ever has to. */
    boolean isArbitrated() {
        return this.tolerance.arbiterOutage().isPresent();
    }

    /** As many make a quorum whenever that is fixed. */
    int leastMembers() {
        return this.tolerance.quorum(1);
    }

    /**
     * Members say with their first word that they take no children yet, as real ones do.
     */
    void awaitApplications() {
        this.awaitsApplications = true;
    }

    boolean awaitsApplications() {
        return this.awaitsApplications;
    }

}
