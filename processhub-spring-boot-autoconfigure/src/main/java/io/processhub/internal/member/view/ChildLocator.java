package io.processhub.internal.member.view;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

import io.processhub.ChildEnding;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.feature.message.Receivers;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Looks up where a child is, where it would be activated, or how it ended. Thread-safe.
 */
public final class ChildLocator implements Receivers.Locator {

    private final MemberId self;

    private final HubView hub;

    private final RegistryMap map;

    private final RequestGate gate;

    public ChildLocator(MemberId self, HubView hub, RegistryMap map, RequestGate gate) {
        this.self = self;
        this.hub = hub;
        this.map = map;
        this.gate = gate;
    }

    public HubView hub() {
        return this.hub;
    }

    public RequestGate gate() {
        return this.gate;
    }

    public @Nullable MemberId activatingMember(ChildKey key) {
        if (!EntityKeys.isEntity(key) || !this.hub.quorum().held()) {
            return null;
        }
        List<Member> owners = owners(key);
        // A call for this member stays queued, so that a timeout can report it as not
        // executed.
        return (owners.isEmpty() || owners.getFirst().id().equals(this.self)) ? null : owners.getFirst().id();
    }

    /** Return the record of a child, or that of an entity's range. */
    public @Nullable ChildRecord recordOf(ChildKey key) {
        return this.hub.records().get(EntityRanges.claimedAs(key));
    }

    /**
     * Return whether this member does the background work for a child. That is the task
     * of its holder. Without one, it falls to an entity's owner, or else to the oldest
     * member.
     */
    @Override
    public boolean isResponsibleFor(ChildKey key) {
        return this.self.equals(responsibleFor(key));
    }

    public @Nullable MemberId responsibleFor(ChildKey key) {
        ChildRecord row = recordOf(key);
        Claim active = (row == null || row.isRemoved()) ? null : row.active().orElse(null);
        if (active != null) {
            return active.member();
        }
        // The configured strategy may select a different owner on each member.
        List<Member> owners = EntityKeys.isEntity(key) ? owners(key) : List.of();
        return owners.isEmpty() ? oldestFor(key) : owners.getFirst().id();
    }

    private @Nullable MemberId oldestFor(ChildKey key) {
        List<Member> staying = this.hub.members().stream().filter((member) -> !member.isLeaving()).toList();
        return Stream
            .concat(staying.stream().filter((member) -> EntityKeys.isEntity(key) && member.knows(EntityKeys.type(key))),
                    staying.stream())
            .map(Member::id)
            .findFirst()
            .orElse(null);
    }

    @Override
    public Optional<ChildRecord> findRecord(ChildKey key) {
        return this.hub.records().find(key);
    }

    @Override
    public String typeOf(ChildKey key) {
        return EntityKeys.isEntity(key) ? EntityKeys.type(key)
                : Optional.ofNullable(this.hub.records().get(key)).map((row) -> row.spec().type()).orElse("");
    }

    /** Return whether it is certain that no member has a type. */
    public boolean isUndefined(String type) {
        return this.hub.members().stream().noneMatch((member) -> member.knows(type)) && this.hub.knowsAllNodes()
                && this.hub.quorum().held();
    }

    @Override
    public boolean hasUndefinedType(ChildKey key) {
        return (EntityKeys.isEntity(key) || this.hub.records().find(key).isPresent()) && isUndefined(typeOf(key));
    }

    /**
     * Return the only member that can know an entity. A new range runs on its owner
     * before this member has its record.
     */
    public MemberId rangeHolder(ChildKey entity) {
        return this.hub.records()
            .find(EntityRanges.of(entity))
            .flatMap(ChildRecord::active)
            .map(Claim::member)
            .or(() -> owners(entity).stream().map(Member::id).findFirst())
            .orElse(this.self);
    }

    private List<Member> owners(ChildKey entity) {
        return this.hub.ownership()
            .distribution()
            .owners(List.of(EntityKeys.spec(entity)), this.hub.acceptingMembers(), 1)
            .getOrDefault(entity, List.of());
    }

    /** Return the children that the distribution strategy places on this member. */
    public List<ChildSpec> ownedOf(List<ChildSpec> specs) {
        Map<ChildKey, List<Member>> owners = this.hub.ownership()
            .distribution()
            .owners(specs, this.hub.acceptingMembers(), 1);
        return specs.stream()
            .filter((spec) -> owners.getOrDefault(spec.key(), List.of())
                .stream()
                .anyMatch((owner) -> owner.id().equals(this.self)))
            .toList();
    }

    public CompletionStage<@Nullable ChildRecord> read(ChildKey key) {
        return this.map.apply(List.of(RegistryCommand.read(key))).thenApply(List::getFirst);
    }

    /**
     * Look up how a child ended. The registry map is read unless the view has the
     * tombstone, because members do not pass tombstones on to a member that joins later.
     */
    public CompletableFuture<Optional<ChildEnding>> ended(ChildKey key) {
        Optional<ChildEnding> known = Ending.of(this.hub.records().get(key));
        if (known.isPresent()) {
            return CompletableFuture.completedFuture(known);
        }
        this.gate.requireChanges();
        // Run the caller's callbacks on a thread of their own, not on one of Hazelcast's.
        return read(key).handleAsync((@Nullable ChildRecord row, @Nullable Throwable failure) -> {
            if (failure != null) {
                throw new ProcessHubException(
                        "Failed to read the registry record of child '" + key + "': " + FailureText.withRoot(failure));
            }
            return Ending.of(row);
        }, Threads.virtual("processhub-answer")::start).toCompletableFuture();
    }

    public boolean isClaimed(ChildKey key) {
        ChildRecord row = recordOf(key);
        return row != null && row.claimOf(this.self) != null;
    }

}
