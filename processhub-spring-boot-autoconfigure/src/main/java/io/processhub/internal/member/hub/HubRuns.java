package io.processhub.internal.member.hub;

import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.discovery.MachineFingerprint;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.setup.MemberDescription;

/**
 * The successive runs of a hub on this member. Each start after the first creates a
 * {@link HubRun} with a new boot ID, which the other members see as a new member. There
 * is always a current run, even before the first start and after a stop. Thread-safe.
 */
final class HubRuns {

    private final HubSetup setup;

    private final MemberDescription member;

    private final SourceRefreshes refreshes;

    private final Runnable onLost;

    private volatile HubRun current;

    private long runCount = 1;

    private boolean begun;

    private volatile boolean needsProof;

    /**
     * Create the first run, without starting it.
     * @param onLost called when only a restart of the application can restore the hub
     */
    HubRuns(HubSetup setup, MemberDescription member, SourceRefreshes refreshes, Runnable onLost) {
        this.setup = setup;
        this.member = member;
        this.refreshes = refreshes;
        this.onLost = onLost;
        this.current = create(0);
    }

    /** Return the run of the hub's most recent start, even if it has stopped. */
    HubRun current() {
        return this.current;
    }

    /** Make this member prove itself in its next runs, until it has done so. */
    void requireProof() {
        this.needsProof = true;
    }

    /**
     * Start a run, which is a new one unless this is the hub's first start.
     * @param waits whether to cordon this member until the application is ready or starts
     * a child
     */
    synchronized void start(boolean waits) throws InterruptedException {
        MemberId before = null;
        if (this.begun) {
            before = requireEnded(this.current);
            // A proof outlasts a restart of the hub, which joins as a new member.
            if (this.current.view().isProven()) {
                this.needsProof = false;
            }
            this.current = create(this.runCount++);
        }
        else if (hasSchedules()) {
            this.current = create(0);
        }
        if (this.needsProof) {
            this.current.view().post(new CoordinatorInput.BeginProbation());
        }
        this.begun = true;
        this.current.start(before, waits);
    }

    /**
     * Check that the hub has fully stopped before it restarts, so that no child runs
     * twice.
     * @return the member ID that the hub had until it stopped
     */
    private MemberId requireEnded(HubRun before) {
        before.gate().endedBecause().ifPresent((reason) -> {
            throw new IllegalStateException("Hub '" + this.setup.hubId()
                    + "' cannot restart because it lost its cluster (" + reason + "). Restart the application.");
        });
        if (!before.childRuntime().threads().alive().isEmpty()) {
            throw new IllegalStateException("Hub '" + this.setup.hubId()
                    + "' cannot restart until these children have stopped: " + before.childRuntime().threads().alive());
        }
        return before.member().id();
    }

    private HubRun create(long number) {
        return new HubRun(number, this.setup, boot(), this.refreshes, this.onLost);
    }

    /** Describe this member with a boot ID that has never been used. */
    private Member boot() {
        Cluster cluster = this.setup.cluster();
        String address = cluster.address();
        boolean arbitrated = this.setup.settings().partitionTolerance().arbiterOutage().isPresent();
        MemberId id = new MemberId("%s#%s%08x".formatted(address, arbitrated ? MachineFingerprint.find() : "",
                ThreadLocalRandom.current().nextInt()));
        return new Member(id, "", address, this.member.weight(), this.member.labels(), Member.Status.UP,
                application().since(cluster.time().toEpochMilli()), address);
    }

    /** Add the types of the schedules, which are found only after the hub is created. */
    private Member.Application application() {
        Member.Application given = this.member.application();
        return !hasSchedules() ? given : new Member.Application(given.name(), given.version(),
                Set.copyOf(this.setup.types().names()), given.sources(), given.children(), given.since());
    }

    private boolean hasSchedules() {
        return this.setup.types().names().stream().anyMatch(ScheduleKeys::isSchedule);
    }

}
