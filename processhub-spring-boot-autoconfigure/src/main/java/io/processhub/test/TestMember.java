package io.processhub.test;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;

import org.springframework.context.ConfigurableApplicationContext;

/** A member of a {@link ClusterTestKit}: one running instance of the application. */
public final class TestMember {

    private final ConfigurableApplicationContext context;

    private final CuttableNetwork network;

    private final ProcessHubTemplate hub;

    private final LocalHub local;

    private final ChildTypes types;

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
        this.types = own.types();
        this.partitionTolerance = context.getBeansOfType(HubSettings.class)
            .values()
            .stream()
            .filter((settings) -> settings.hubId().equals(own.configSummary().hubId()))
            .findFirst()
            .orElseThrow()
            .partitionTolerance();
        this.id = this.hub.localMember().id();
    }

    /**
     * Return this member's hub, or the primary hub if there are several.
     * @return the hub
     */
    public ProcessHubTemplate hub() {
        return this.hub;
    }

    /**
     * Return a bean from this member's application context.
     * @param <T> the type of the bean
     * @param type the class of the bean
     * @return the bean
     */
    public <T> T bean(Class<T> type) {
        return this.context.getBean(type);
    }

    /**
     * Return this member's application context.
     * @return the application context
     */
    public ConfigurableApplicationContext context() {
        return this.context;
    }

    /**
     * Return whether the active replica of a child is running on this member. This checks
     * the child's thread as well as the registry, because a disconnected member cannot
     * record that it has stopped a child.
     * @param id the ID of the child
     * @return {@code true} if the active replica is running here
     */
    public boolean runs(String id) {
        return this.local.alive().contains(ChildKey.of(id)) && this.hub.find(id)
            .map((row) -> row.claimOf(this.hub.localMember().id()))
            .filter((claim) -> claim.role() == Role.ACTIVE && claim.state() == Claim.State.RUNNING)
            .isPresent();
    }

    /** Return whether this member has neither an instance nor a record of a child. */
    boolean isFreeOf(String id) {
        return !this.local.alive().contains(ChildKey.of(id)) && this.local.registry().find(ChildKey.of(id)).isEmpty();
    }

    List<String> entityTypes(Class<?> api) {
        return this.types.entityTypes(api);
    }

    PartitionToleranceStrategy partitionTolerance() {
        return this.partitionTolerance;
    }

    boolean isCallOnly() {
        return this.local.isCallOnly();
    }

    CuttableNetwork network() {
        return this.network;
    }

    /** Return the boot ID that this member had when it joined. */
    @Override
    public String toString() {
        return this.id.value();
    }

    boolean isHalted() {
        ProbationStatus probation = this.local.inspector().probations().get(this.id);
        return probation != null && probation.halted();
    }

}
