package io.processhub.internal.member.loop;

import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Quorum;
import io.processhub.internal.Ownership;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.coordination.QuorumRestrictions;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.settings.SharedSettings;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.GuardedStrategies;
import io.processhub.internal.member.view.HubView;
import org.jspecify.annotations.Nullable;

/** A worker's coordinator, as seen from outside its event loop. */
public final class CoordinatorView implements HubView {

    private final HubCoordinator coordinator;

    private final HubLoop loop;

    private final Ownership ownership;

    private final VoterFile voterFile;

    public CoordinatorView(HubCoordinator coordinator, HubLoop loop, Ownership ownership, VoterFile voterFile) {
        this.coordinator = coordinator;
        this.loop = loop;
        this.ownership = ownership;
        this.voterFile = voterFile;
    }

    public HubCoordinator coordinator() {
        return this.coordinator;
    }

    public HubLoop loop() {
        return this.loop;
    }

    @Override
    public Ownership ownership() {
        return this.ownership;
    }

    public VoterFile voterFile() {
        return this.voterFile;
    }

    public static CoordinatorView of(HubSetup setup, Member self, InstantSource clock, long firstNumber) {
        RegistryView records = new RegistryView();
        SharedSettings shared = setup.settings()
            .shared()
            .withLimits(setup.types().startIntervals(), setup.states().messages().limits());
        HubCoordinator coordinator = new HubCoordinator(setup.settings().with(shared), self, records,
                setup.listener()::wants, firstNumber);
        GuardedStrategies strategies = new GuardedStrategies(coordinator.effectiveSettings());
        return new CoordinatorView(coordinator, new HubLoop(setup.hubId(), coordinator, clock),
                new Ownership(strategies, strategies, records, coordinator::load),
                new VoterFile(setup.hubId(), self.id(), setup.isArbitrated()));
    }

    @Override
    public RegistryView records() {
        return this.coordinator.registry().view();
    }

    @Override
    public @Nullable ProbationStatus probation() {
        return this.coordinator.probation();
    }

    @Override
    public Map<MemberId, ProbationStatus> probations() {
        return this.coordinator.probations();
    }

    @Override
    public Set<String> doubtedSources() {
        return this.coordinator.doubtedSources();
    }

    @Override
    public Map<String, SourceStatus> sources() {
        return this.coordinator.sources();
    }

    @Override
    public boolean hasRegistry() {
        return this.coordinator.registry().firstSync().isComplete();
    }

    @Override
    public boolean isLoaded() {
        return hasRegistry() && this.coordinator.registry().synchronizer().hasScanned();
    }

    @Override
    public boolean isPartlyLoaded() {
        return isLoaded() && !this.coordinator.registry().synchronizer().hasScannedAll();
    }

    @Override
    public EffectiveSettings settings() {
        return this.coordinator.effectiveSettings();
    }

    @Override
    public List<Member> members() {
        return this.coordinator.members();
    }

    @Override
    public List<Member> acceptingMembers() {
        return this.coordinator.acceptingMembers();
    }

    @Override
    public List<Member> membersWithSelf() {
        return members();
    }

    @Override
    public Quorum quorum() {
        return this.coordinator.quorum();
    }

    @Override
    public QuorumRestrictions restrictions() {
        return this.coordinator.restrictions();
    }

    @Override
    public boolean missesMember() {
        return this.coordinator.missesMember();
    }

    @Override
    public boolean isRejoining() {
        return this.loop.isRejoining();
    }

    @Override
    public boolean knowsAllNodes() {
        return this.coordinator.knowsAllNodes();
    }

    @Override
    public boolean isRedistributing() {
        return this.coordinator.isRedistributing();
    }

    @Override
    public boolean hasEnded() {
        return this.coordinator.hasEnded();
    }

    @Override
    public void post(CoordinatorInput input) {
        if (input instanceof CoordinatorInput.Drain) {
            this.voterFile.delete();
        }
        this.loop.post(input);
    }

}
