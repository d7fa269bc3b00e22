package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MigrationStrategy;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.RedundancyStrategy;
import io.processhub.RestartPolicy;
import io.processhub.SynchronizationStrategy;
import io.processhub.distribution.BoundedLoad;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.restart.HeartbeatTimer;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.settings.RecoverySettings;
import io.processhub.internal.core.settings.SharedSettings;
import io.processhub.internal.core.synchronization.PubSub;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a simulation: strategies, leases, clocks and application version.
 * Changes to member settings apply only to members that join afterwards.
 */
final class SimSettings {

    private final Scheduler scheduler;

    private final @Nullable Bug bug;

    private final PartitionToleranceStrategy tolerance;

    private boolean awaitsApplications;

    private boolean slowWork;

    private boolean differing;

    private IntFunction<DistributionStrategy> distribution = ConsistentHashing::new;

    private @Nullable Duration heartbeatTimeout;

    private boolean probation;

    private Map<String, Duration> startIntervals = Map.of();

    private Member.Application application = Member.Application.UNKNOWN;

    private Duration clocksOff = Duration.ofSeconds(2);

    private SynchronizationStrategy synchronization = new PubSub(Duration.ofSeconds(5));

    private MigrationStrategy migration = new ColdSwap(5);

    private RedundancyStrategy redundancy = new Singularity();

    private int maxReplicas = 1;

    private RestartPolicy restart = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 100, Duration.ofSeconds(4),
            RestartPolicy.Backoff.DEFAULT);

    private double failingStarts;

    private boolean exhaustsEpochs;

    private Duration idleTimeout = Duration.ofSeconds(1);

    private boolean calmChildren;

    private boolean reliableExports;

    private boolean reliableBeans;

    private Set<String> sources = Set.of();

    private Duration mapDelay = Duration.ZERO;

    private LeaseSettings lease = LeaseSettings.DEFAULT;

    private Duration tombstoneRetention = HubSettings.TOMBSTONE_RETENTION;

    private @Nullable StrategyFaults strategyFaults;

    SimSettings(Scheduler scheduler, @Nullable Bug bug, PartitionToleranceStrategy tolerance) {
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

    /** Return the strategy fault injector, or {@code null} if strategies never throw. */
    @Nullable StrategyFaults strategyFaults() {
        return this.strategyFaults;
    }

    /** Give members one of two different ring sizes, depending on their name. */
    void useDifferentSettings() {
        this.differing = true;
    }

    /** Give ordinary children a heartbeat timeout of 3 s. */
    void useHeartbeats() {
        useHeartbeats(Duration.ofSeconds(3));
    }

    void useHeartbeats(Duration timeout) {
        this.heartbeatTimeout = timeout;
    }

    @Nullable Duration heartbeatTimeout() {
        return this.heartbeatTimeout;
    }

    @Nullable HeartbeatTimer newHeartbeatTimer() {
        return (this.heartbeatTimeout != null) ? new HeartbeatTimer(this.heartbeatTimeout) : null;
    }

    /** Put the hub of new members in their readiness group. */
    void useProbation() {
        this.probation = true;
    }

    boolean hasProbation() {
        return this.probation;
    }

    void useBoundedLoad() {
        useDistribution((ring) -> new BoundedLoad(ring, BoundedLoad.DEFAULT_EPSILON));
    }

    /** Set the function that creates a strategy for a number of virtual nodes. */
    void useDistribution(IntFunction<DistributionStrategy> strategy) {
        this.distribution = strategy;
    }

    DistributionStrategy distribution(int ring) {
        return this.distribution.apply(ring);
    }

    void useRestartPolicy(RestartPolicy policy) {
        this.restart = policy;
    }

    RestartPolicy restartPolicy() {
        return this.restart;
    }

    /** Return the number of virtual nodes that a member is configured with. */
    int ring(String name) {
        return (this.differing && name.hashCode() % 2 == 0) ? 16 : 32;
    }

    /**
     * Return the settings that a member publishes, so that all members use the oldest
     * member's ring.
     */
    private SharedSettings shared(String name) {
        return (!this.differing || this.bug == Bug.SETTINGS_NOT_SHARED) ? SharedSettings.NONE
                : new SharedSettings(Map.of("ring", String.valueOf(ring(name))),
                        (theirs) -> new OwnerStrategies(distribution(Integer.parseInt(theirs.getOrDefault("ring", ""))),
                                this.redundancy));
    }

    HubSettings settings(String name) {
        return new HubSettings("sim", withFaults(DistributionStrategy.class, distribution(ring(name))),
                withFaults(RedundancyStrategy.class, this.redundancy),
                withFaults(MigrationStrategy.class, this.migration),
                withFaults(SynchronizationStrategy.class, this.synchronization),
                withFaults(PartitionToleranceStrategy.class, this.tolerance), this.lease, this.restart,
                HubSettings.HELLO_INTERVAL, HubSettings.RETRY_DELAY,
                (this.bug == Bug.NO_TOMBSTONES) ? Duration.ZERO : this.tombstoneRetention, RecoverySettings.DEFAULT,
                SharedSettings.NONE, HubSettings.CRASH_WINDOW)
            .with(shared(name).withLimits(this.startIntervals, List.of()));
    }

    /** Set the time between two starts of ordinary children that new members announce. */
    void limitStarts(@Nullable Duration interval) {
        this.startIntervals = (interval != null) ? Map.of("worker", interval) : Map.of();
    }

    private <T> T withFaults(Class<T> contract, T strategy) {
        return (this.strategyFaults == null) ? strategy : this.strategyFaults.wrap(contract, strategy);
    }

    /** Make the strategies of new members throw at random. */
    void injectStrategyFaults(Set<String> thrown) {
        this.strategyFaults = new StrategyFaults(this.scheduler, thrown);
    }

    /** Set the application version and child types of new members. */
    void deploy(String version, String... types) {
        this.application = new Member.Application("sim", version, Set.of(types), this.sources, "",
                this.scheduler.now().toEpochMilli());
    }

    /** Give the applications that are deployed from now on a child source. */
    void useSource(String name) {
        this.sources = Set.of(name);
    }

    Member.Application application() {
        return this.application;
    }

    /** Set whether ranges renew their claims about once a second. */
    void exhaustEpochs(boolean on) {
        this.exhaustsEpochs = on;
    }

    boolean runsOutOfEpochs() {
        return this.exhaustsEpochs && this.scheduler.chance(0.1);
    }

    Duration idleTimeout() {
        return this.idleTimeout;
    }

    void useIdleTimeout(Duration timeout) {
        this.idleTimeout = timeout;
    }

    void useMigration(MigrationStrategy strategy) {
        this.migration = strategy;
    }

    void useLease(LeaseSettings settings) {
        this.lease = settings;
    }

    void useTombstoneRetention(Duration retention) {
        this.tombstoneRetention = retention;
    }

    void useSynchronization(SynchronizationStrategy strategy) {
        this.synchronization = strategy;
    }

    /**
     * Make 30% of the starts fail. Those children, and children that fail twice in quick
     * succession, are relocated to another member.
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

    void stopFailingStarts() {
        this.failingStarts = 0;
    }

    /**
     * Make children stop promptly and accept every move, for scenarios that depend on
     * timing.
     */
    void calmChildren() {
        this.calmChildren = true;
    }

    /**
     * Decide with the given probability that a child is slow to stop or fails its move.
     */
    boolean isChildDifficult(double chance) {
        return !this.calmChildren && this.scheduler.chance(chance);
    }

    void setReliableExports(boolean reliable) {
        this.reliableExports = reliable;
    }

    void makeBeansReliable() {
        this.reliableBeans = true;
    }

    boolean doesPreparationFail() {
        return isChildDifficult(0.05) && !this.reliableBeans;
    }

    boolean doesExportFail() {
        return isChildDifficult(0.1) && !this.reliableExports;
    }

    /**
     * Return the probability that a child defers a move. It is higher with faulty
     * strategies, to exercise the strategy methods that handle deferrals.
     */
    double chanceOfDeferral() {
        return (this.strategyFaults == null) ? 0.1 : 0.4;
    }

    /** Set the delay between the execution of a map call and its response. */
    void delayMapResponses(Duration delay) {
        this.mapDelay = delay;
    }

    Duration mapDelay() {
        return this.mapDelay;
    }

    void useRedundancy(RedundancyStrategy strategy) {
        this.redundancy = strategy;
    }

    /** Let children have their own number of replicas, up to the given one. */
    void allowReplicas(int max) {
        this.maxReplicas = max;
    }

    int maxReplicas() {
        return this.maxReplicas;
    }

    boolean hasStandbys() {
        return hasOneActive() && Math.max(this.maxReplicas, this.redundancy.copies(2)) > 1;
    }

    boolean hasOneActive() {
        return this.redundancy.hasOneActive();
    }

    /**
     * Set the maximum clock offset. Epochs are derived from the clock once all members
     * have lost a child's record.
     */
    void setClocks(Duration mostOff) {
        this.clocksOff = mostOff;
    }

    SimClock newClock() {
        return isQuorate() ? SimClock.skewed(this.scheduler, this.clocksOff) : SimClock.exact(this.scheduler);
    }

    boolean isQuorate() {
        return this.tolerance.quorum(1) > 0;
    }

    /**
     * Return whether a database arbiter determines the voters, so that no cluster size
     * reset is ever needed.
     */
    boolean isArbitrated() {
        return this.tolerance.arbiterOutage().isPresent();
    }

    /** Return the minimum number of members that can form a quorum. */
    int minMembers() {
        return this.tolerance.quorum(1);
    }

    /**
     * Make members join cordoned, as real members do until their application has started.
     */
    void awaitApplications() {
        this.awaitsApplications = true;
    }

    boolean awaitsApplications() {
        return this.awaitsApplications;
    }

    /** Make half of the children that are asked to move work for up to 20 s first. */
    void slowDownWork() {
        this.slowWork = true;
    }

    boolean hasSlowWork() {
        return this.slowWork;
    }

}
