package io.processhub.test;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.hub.HubParts;
import io.processhub.internal.hub.LocalHub;

import org.springframework.context.ConfigurableApplicationContext;

/**
 * A member of a {@link ClusterTestKit}: the application, with a hub that can be asked.
 */
public final class TestMember {

    private final ConfigurableApplicationContext context;

    private final CuttableNetwork network;

    private final ProcessHubTemplate hub;

    private final LocalHub local;

    private final PartitionToleranceStrategy partitionTolerance;

    private final MemberId id;

    TestMember(ConfigurableApplicationContext context, CuttableNetwork network) {
        this.context = context;
        this.network = network;
        this.hub = context.getBean(ProcessHubTemplate.class);
        HubParts own = context.getBeanProvider(HubParts.class)
            .stream()
            .filter((parts) -> parts.operations() == this.hub)
            .findFirst()
            .orElseThrow();
        this.local = own.hub();
        this.partitionTolerance = context.getBeansOfType(HubSettings.class)
            .values()
            .stream()
            .filter((settings) -> settings.hubId().equals(own.profile().hubId()))
            .findFirst()
            .orElseThrow()
            .partitionTolerance();
        this.id = this.hub.localMember().id();
    }

    /** The hub of this member; of several the primary one. */
    public ProcessHubTemplate hub() {
        return this.hub;
    }

    /** A bean of the application on this member. */
    public <T> T bean(Class<T> type) {
        return this.context.getBean(type);
    }

    public ConfigurableApplicationContext context() {
        return this.context;
    }

    /**
     * Whether the active replica of a child runs here. What the registry says is not
     * enough: a member that is cut off cannot write there that it has stopped a child.
     */
    public boolean runs(String id) {
        return this.local.alive().contains(ChildKey.of(id)) && this.hub.find(id)
            .map((row) -> row.claimOf(this.hub.localMember().id()))
            .filter((claim) -> claim.role() == Role.ACTIVE && claim.state() == Claim.State.RUNNING)
            .isPresent();
    }

    PartitionToleranceStrategy partitionTolerance() {
        return this.partitionTolerance;
    }

    CuttableNetwork network() {
        return this.network;
    }

    /** Its id when it joined. */
    @Override
    public String toString() {
        return this.id.value();
    }

}
