package io.processhub.internal.hub;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildEnding;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Ownership;
import io.processhub.ProcessHubException;
import io.processhub.internal.coordination.HubCoordinator;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;

/**
 * Looks up where a child is, where it would be activated, or how it ended. Thread-safe.
 */
record ChildLocator(MemberId self, HubCoordinator coordinator, Ownership ownership, RegistryView view, RegistryMap map,
        RequestGate gate) {

    @Nullable MemberId activatingMember(ChildKey key) {
        if (!ChildTraits.of(key).startsOnDemand() || !this.coordinator.quorum().held()
                || !this.coordinator.effectiveSettings().strategies().usesRanges()) {
            return null;
        }
        List<Member> owners = this.ownership.distribution()
            .owners(List.of(EntityKeys.spec(key)), this.coordinator.acceptingMembers(), 1)
            .getOrDefault(key, List.of());
        // A call for this member stays queued, so that a timeout can report it as not
        // executed.
        return (owners.isEmpty() || owners.getFirst().id().equals(this.self)) ? null : owners.getFirst().id();
    }

    CompletionStage<@Nullable ChildRecord> read(ChildKey key) {
        return this.map.apply(List.of(RegistryCommand.read(key))).thenApply(List::getFirst);
    }

    /**
     * Look up how a child ended. The registry map is read unless the view has the
     * tombstone, because members do not pass tombstones on to a member that joins later.
     */
    CompletableFuture<Optional<ChildEnding>> ended(ChildKey key) {
        Optional<ChildEnding> known = Ending.of(this.view.get(key));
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

    boolean isClaimed(ChildKey key) {
        ChildRecord row = this.view.get(key);
        return row != null && row.claimOf(this.self) != null;
    }

}
