package io.processhub.internal.member.view;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.Quorum;
import io.processhub.internal.Ownership;
import io.processhub.internal.core.coordination.QuorumRestrictions;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.feature.source.ChildSources;
import org.jspecify.annotations.Nullable;

/**
 * What this member knows about the hub. A worker has it from its coordinator
 * ({@code CoordinatorView}), and a member that only calls from the workers
 * ({@link WorkerView}). The defaults describe the latter. Thread-safe.
 */
public interface HubView extends ChildSources.Coordinator {

    RegistryView records();

    /** Return whether {@link #records()} has received the other members' records. */
    boolean hasRegistry();

    /** Return whether it also has those that only the registry map or a database had. */
    default boolean isLoaded() {
        return hasRegistry();
    }

    /** Return whether the load has skipped records that the store could not read. */
    default boolean isPartlyLoaded() {
        return false;
    }

    EffectiveSettings settings();

    /** Return the workers. */
    List<Member> members();

    /** Return the workers that accept children. */
    List<Member> acceptingMembers();

    /** Return the members that this one exchanges calls with, including itself. */
    List<Member> membersWithSelf();

    Ownership ownership();

    Quorum quorum();

    QuorumRestrictions restrictions();

    /** Return whether a member has disappeared, and may return. */
    default boolean missesMember() {
        return false;
    }

    /** Return whether this view may be outdated after a pause. */
    default boolean isRejoining() {
        return false;
    }

    /** Return whether every node has introduced itself. */
    default boolean knowsAllNodes() {
        return false;
    }

    /** Return whether this member is moving or taking over children. */
    default boolean isRedistributing() {
        return false;
    }

    /** Return whether this member has left the hub. */
    default boolean hasEnded() {
        return false;
    }

    /** Pass an input to the coordinator, if there is one. Never blocks. */
    @Override
    default void post(CoordinatorInput input) {
    }

    /** Return why this member is not proven, or {@code null} if it is. */
    default @Nullable ProbationStatus probation() {
        return null;
    }

    /** Return why members have not proved themselves. */
    Map<MemberId, ProbationStatus> probations();

    @Override
    default boolean isProven() {
        return probation() == null;
    }

    @Override
    default Set<String> doubtedSources() {
        return Set.of();
    }

    /** Return the status of the child sources that any member polls, by name. */
    Map<String, SourceStatus> sources();

}
