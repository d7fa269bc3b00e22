package io.processhub;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * An event in a hub, as observed by this member. Events are published as Spring
 * application events and are also delivered to {@link Hook hooks}. See {@code
 * docs/reference/events.md} for the exact rules.
 */
public sealed interface ProcessHubEvent {

    /**
     * A member has joined the hub.
     *
     * @param member the member that joined
     */
    record MemberJoined(Member member) implements ProcessHubEvent {
    }

    /**
     * A member has left the hub.
     *
     * @param member the member that left
     */
    record MemberLeft(Member member) implements ProcessHubEvent {
    }

    /**
     * A record was added to or changed in this member's view of the registry. Published
     * only if this member has a hook for it, or had a listener at startup.
     *
     * @param row the new record
     */
    record RegistryInserted(ChildRecord row) implements ProcessHubEvent {
    }

    /**
     * A child was stopped or has completed. Published under the same condition as
     * {@link RegistryInserted}.
     *
     * @param key the child ID
     */
    record RegistryRemoved(ChildKey key) implements ProcessHubEvent {
    }

    /**
     * Children are about to start on this member.
     *
     * @param keys the child IDs
     */
    record ChildrenStarting(List<ChildKey> keys) implements ProcessHubEvent {

        /** Create an event with an unmodifiable copy of the IDs. */
        public ChildrenStarting {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The bean of a child has been created on this member, and the child is running.
     *
     * @param key the child ID
     * @param epoch the epoch of the child's claim
     * @param incarnation the number of this start under the claim
     */
    record ChildStarted(ChildKey key, long epoch, int incarnation) implements ProcessHubEvent {
    }

    /**
     * Start requests were forwarded to another member, which now owns the children.
     *
     * @param node the {@linkplain Member#node() cluster node} of that member
     * @param keys the child IDs
     */
    record StartsForwarded(String node, List<ChildKey> keys) implements ProcessHubEvent {

        /** Create an event with an unmodifiable copy of the IDs. */
        public StartsForwarded {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Children have moved from this member to another member.
     *
     * @param target the member to which the children moved
     * @param keys the child IDs
     */
    record ChildrenMigrated(MemberId target, List<ChildKey> keys) implements ProcessHubEvent {

        /** Create an event with an unmodifiable copy of the IDs. */
        public ChildrenMigrated {
            keys = List.copyOf(keys);
        }
    }

    /**
     * A replica of a child has a new holder. Published on every member, under the same
     * condition as {@link RegistryInserted}.
     *
     * @param key the child ID
     * @param from the previous holder
     * @param to the new holder
     * @param epoch the epoch of the new claim
     * @param reason the reason for the change
     * @param promoted whether the new holder already ran a standby, which is now active
     * @param role the role of the new claim, which is {@link Role#PASSIVE} if a standby
     * has moved
     */
    record ChildMoved(ChildKey key, MemberId from, MemberId to, long epoch, MoveReason reason, boolean promoted,
            Role role) implements ProcessHubEvent {
    }

    /**
     * This member is about to change the holders or roles of children, although the
     * registry may still reject the change. Published under the same condition as
     * {@link RegistryInserted}.
     *
     * @param keys the child IDs
     */
    record ClaimsChanging(List<ChildKey> keys) implements ProcessHubEvent {

        /** Create an event with an unmodifiable copy of the IDs. */
        public ClaimsChanging {
            keys = List.copyOf(keys);
        }
    }

    /** The reason why a child has a new holder. */
    enum MoveReason {

        /** The previous holder has crashed or become unreachable. */
        TAKEOVER,

        /** The previous holder is leaving and hands over its children. */
        DRAIN,

        /**
         * The previous holder remains in the hub. Members have joined, left or changed,
         * or the move was requested manually.
         */
        PLAN

    }

    /**
     * An attempt to hand over the state of a child has ended, successfully or not.
     *
     * @param key the child ID
     * @param epoch the epoch of the claim under which the state was exported
     * @param outcome the outcome of the handover
     * @param bytes the size of the state that was handed over, or 0 if the handover
     * failed
     * @param reason the reason for the failure, or {@code null} if the handover succeeded
     */
    record HandoverDelivered(ChildKey key, long epoch, HandoverOutcome outcome, int bytes,
            @Nullable String reason) implements ProcessHubEvent {
    }

    /** The outcome of handing over the state of a child. */
    enum HandoverOutcome {

        /** The state has been stored and backed up for the new owner. */
        DELIVERED,

        /** The handover failed, and the child continues on its member with its state. */
        REFUSED,

        /**
         * The handover failed, and the child moves anyway. It resumes from its last
         * checkpoint, or starts from scratch if it has none.
         */
        WITHOUT_STATE

    }

    /**
     * A child that should move stays on this member for now. The hub retries the move.
     *
     * @param key the child ID
     * @param reason a description of why the move was deferred
     */
    record MigrationDeferred(ChildKey key, String reason) implements ProcessHubEvent {
    }

    /**
     * Members have joined or left, and children are about to be redistributed.
     *
     * @param joined the members that can now receive children
     * @param left the members that have left or are about to leave
     */
    record RedistributionStarted(List<MemberId> joined, List<MemberId> left) implements ProcessHubEvent {

        /** Create an event with unmodifiable copies of the lists. */
        public RedistributionStarted {
            joined = List.copyOf(joined);
            left = List.copyOf(left);
        }
    }

    /**
     * The redistribution of children has ended on this member.
     *
     * @param duration the time since the first membership change
     * @param complete {@code false} if the hub stopped waiting before all children were
     * on their owners
     */
    record RedistributionEnded(Duration duration, boolean complete) implements ProcessHubEvent {
    }

    /** This member has handed over all its children and is leaving the hub. */
    record DrainCompleted() implements ProcessHubEvent {
    }

    /**
     * The hub is stopping on this member.
     *
     * @param reason a description of why the hub is stopping
     */
    record HubStopping(String reason) implements ProcessHubEvent {
    }

    /**
     * A child on this member is being restarted after an incarnation ended.
     *
     * @param key the child ID
     * @param epoch the epoch of the child's claim
     * @param incarnation the number of the new incarnation
     */
    record ChildRestarted(ChildKey key, long epoch, int incarnation) implements ProcessHubEvent {
    }

    /**
     * A child on this member has been parked because it failed too often, or quarantined
     * because it may have crashed a member.
     *
     * @param key the child ID
     * @param epoch the epoch of the child's claim
     * @param error the text of the last failure, or the reason for the quarantine
     */
    record ChildParked(ChildKey key, long epoch, String error) implements ProcessHubEvent {
    }

    /**
     * A child on this member was requested to stop and is still running after its grace
     * period.
     *
     * @param key the child ID
     * @param epoch the epoch of the child's claim
     * @param stack the stack trace of the child
     */
    record ChildStuck(ChildKey key, long epoch, String stack) implements ProcessHubEvent {
    }

    /**
     * This member is stopping its instance of a child because another claim has
     * superseded the claim of that instance.
     *
     * @param key the child ID
     * @param stoppedEpoch the epoch of the instance that is being stopped
     * @param kept the surviving claim, or {@code null} if that claim no longer exists
     */
    record DuplicateResolved(ChildKey key, long stoppedEpoch, @Nullable Claim kept) implements ProcessHubEvent {
    }

    /**
     * A poll of the child sources was requested.
     */
    record RefreshWanted() implements ProcessHubEvent {
    }

    /**
     * A {@link ChildSource} has failed, was slow, or returned far fewer children than
     * before, so the hub is not stopping the missing children for now.
     *
     * @param source the name of the source
     * @param children the number of children that the source had
     * @param missing the number of those children that it no longer returns
     * @param reason a description of why the result is not trusted
     */
    record SourceDoubted(String source, int children, int missing, String reason) implements ProcessHubEvent {
    }

    /**
     * This member is taking over a child from a lost member.
     *
     * @param key the child ID
     * @param epoch the epoch of the new claim
     */
    record ChildTakenOver(ChildKey key, long epoch) implements ProcessHubEvent {
    }

    /**
     * This member has lost its quorum, so its children stop.
     *
     * @param visible the number of voters that this member can reach, including itself
     * @param required the number of voters that form a quorum
     */
    record QuorumLost(int visible, int required) implements ProcessHubEvent {
    }

    /**
     * This member has reported a new sample of its load.
     *
     * @param loads the latest known load of each member, from 0 to 1
     */
    record ScoreboardUpdated(Map<MemberId, Double> loads) implements ProcessHubEvent {

        /** Create an event with a sorted, unmodifiable copy of the loads. */
        public ScoreboardUpdated {
            loads = Collections.unmodifiableMap(new TreeMap<>(loads));
        }
    }

    /**
     * This member has gained or regained a quorum and may run children.
     *
     * @param visible the number of voters that this member can reach, including itself
     * @param required the number of voters that form a quorum
     */
    record QuorumRegained(int visible, int required) implements ProcessHubEvent {
    }

}
