package io.processhub.internal.core.loop;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubEvent;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.protocol.VoterSet;
import org.jspecify.annotations.Nullable;

/**
 * An action that the {@code HubCoordinator} requests. The coordinator has no other
 * outputs. Effects are executed in order and without blocking.
 */
public sealed interface Effect {

    /**
     * Send commands to the registry map. Results in {@link CoordinatorInput.MapResponse},
     * {@link CoordinatorInput.MapRejected} or {@link CoordinatorInput.MapFailed}.
     */
    record CallMap(long call, List<RegistryCommand> commands) implements Effect {

        public CallMap {
            commands = List.copyOf(commands);
        }
    }

    /**
     * Compare the records that this node stores for the registry map with this member's
     * local copy of the registry. Results in {@link CoordinatorInput.Scanned}.
     *
     * @param expiredBefore tombstones (records of stopped children) older than this have
     * expired
     * @param others nodes whose records must also be compared, because they run no member
     * that could do it
     */
    record ScanMap(Instant expiredBefore, Set<String> others) implements Effect {

        public ScanMap {
            others = Set.copyOf(others);
        }
    }

    /**
     * Read, touch, confirm or replace the arbiter's record. Results in
     * {@link CoordinatorInput.ArbiterResponse}.
     *
     * @param number the number of the record to confirm or replace, 0 if there is no
     * record yet, or a negative value to only read
     * @param next the new voter set, or {@code null} to leave it unchanged
     * @param timeout the {@link ArbiterRecord#timeout()} to write
     * @param confirmedAt replace the record only if its
     * {@link ArbiterRecord#confirmedAt()} still has this value; {@code null} to replace
     * it regardless
     * @param touches whether to only add 1 ms to the record's timestamp. That is a
     * commit, but neither confirms the record nor changes its timeout.
     */
    record CallArbiter(long number, @Nullable VoterSet next, Duration timeout, @Nullable Instant confirmedAt,
            boolean touches) implements Effect {

        public CallArbiter(long number, @Nullable VoterSet next, Duration timeout, @Nullable Instant confirmedAt) {
            this(number, next, timeout, confirmedAt, false);
        }

        public CallArbiter(long number, @Nullable VoterSet next, Duration timeout) {
            this(number, next, timeout, null);
        }

        public static CallArbiter touch(long number) {
            return new CallArbiter(number, null, Duration.ZERO, null, true);
        }

    }

    /**
     * Read the arbiter's record without waiting for a {@link CallArbiter}. Results in
     * {@link CoordinatorInput.ArbiterRead}.
     */
    record ReadArbiter() implements Effect {

    }

    /** Send a message. */
    record Send(String node, Message message) implements Effect {
    }

    /**
     * Create the bean of a child that is about to migrate to this member, so that the
     * subsequent {@link StartChild} is faster. Results in
     * {@link CoordinatorInput.ChildPrepared}.
     */
    record PrepareChild(ChildSpec spec) implements Effect {
    }

    /**
     * Destroy a child's prepared bean, if any, because the child will not migrate to this
     * member.
     */
    record DiscardPrepared(ChildKey key) implements Effect {
    }

    /**
     * Start an instance of a child under the given claim. Results in
     * {@link CoordinatorInput.ChildUp}, and later in
     * {@link CoordinatorInput.ChildExited}.
     *
     * @param startId the ID of the request that started the child (see
     * {@link io.processhub.ChildRecord#startId()})
     * @param resumed whether the child may have run before
     * @param stoppedAt when the child was stopped before this start, or 0 if unknown
     */
    record StartChild(ChildSpec spec, Claim claim, long startId, boolean resumed, long stoppedAt) implements Effect {

        public StartChild(ChildSpec spec, Claim claim, long startId) {
            this(spec, claim, startId, false, 0);
        }

        /** Describe an entity within a range, which has no record in the registry. */
        public ChildRecord toRecord(Claim.State state) {
            return new ChildRecord(this.spec, this.claim.epoch(), this.claim.incarnation(),
                    List.of(this.claim.with(state, this.claim.incarnation(), null)), this.startId, 0);
        }

    }

    /** An action on one instance of a child. It is ignored if that instance has ended. */
    sealed interface ForInstance extends Effect {

        ChildKey key();

        /** Return the epoch under which the instance was started. */
        long epoch();

        int incarnation();

    }

    /**
     * Let a child instance finish its running work before a move, and hold back work that
     * would delay the move further. Results in {@link CoordinatorInput.WorkEnded}, unless
     * the instance ends first.
     */
    record AwaitWork(ChildKey key, long epoch, int incarnation) implements ForInstance {
    }

    /**
     * Release the work that {@link AwaitWork} holds back.
     *
     * @param stays {@code false} if the instance only runs until its successor does, and
     * must not begin slow work
     */
    record ResumeWork(ChildKey key, long epoch, int incarnation, boolean stays) implements ForInstance {
    }

    /**
     * Stop a child instance so that the child can move. Results in
     * {@link CoordinatorInput.ChildExited} once its state is saved, or in
     * {@link CoordinatorInput.MoveRejected} if it continues on this member. A
     * {@link StopChild} for the same instance takes precedence.
     *
     * @param forced whether to proceed even if the child wants to defer the move
     */
    record FreezeChild(ChildKey key, long epoch, int incarnation, boolean forced) implements ForInstance {
    }

    /**
     * Stop a child instance. Results in {@link CoordinatorInput.ChildExited}, possibly
     * preceded by {@link CoordinatorInput.ChildStuck}.
     *
     * @param epoch the epoch under which the instance was started
     * @param orderly whether it may finish its I/O; {@code false} if it is no longer
     * permitted to run
     */
    record StopChild(ChildKey key, long epoch, int incarnation, boolean orderly) implements ForInstance {

    }

    /**
     * Let a running child instance continue under a claim with a different role or epoch.
     *
     * @param epoch the epoch under which the instance was started
     */
    record ChangeClaim(ChildKey key, long epoch, int incarnation, Claim claim) implements ForInstance {
    }

    /**
     * Pass on the state of a child instance that is a duplicate and must stop. Once the
     * instance has ended, its state is offered to the instance that continues on another
     * member. Precedes the corresponding {@link StopChild}.
     *
     * @param epoch the epoch under which the stopping instance was started
     */
    record OfferState(ChildKey key, long epoch, int incarnation) implements ForInstance {
    }

    /**
     * Extend the lease: children may be active until the given time, except those with a
     * {@link Limit}.
     */
    record Renewed(Instant until) implements Effect {
    }

    /**
     * Cap the lease of one child at the given time, or remove the cap if the time is
     * {@code null}.
     */
    record Limit(ChildKey key, long epoch, @Nullable Instant until) implements Effect {
    }

    /** Complete a start request. */
    record CompleteStart(long request, StartResult result) implements Effect {
    }

    /** Complete a request to update, pause or resume children. */
    record CompleteUpdate(long request, UpdateResult result) implements Effect {
    }

    /** Complete a stop request. */
    record CompleteStop(long request, StopResult result) implements Effect {
    }

    /**
     * Complete a move request.
     *
     * @param failure a clause that describes why the child was not moved, or {@code null}
     * on success
     * @param mayStillMove whether the child's member may still execute the order
     */
    record CompleteMove(long request, @Nullable String failure, boolean mayStillMove) implements Effect {

        /** Create the effect for a move whose outcome is certain. */
        public CompleteMove(long request, @Nullable String failure) {
            this(request, failure, false);
        }

    }

    /**
     * Log a failure after which the hub continues.
     *
     * @param what describes what failed, as the beginning of a sentence
     */
    record LogFailure(String what, Throwable failure) implements Effect {
    }

    /**
     * Record for operators that a child has ended by itself.
     *
     * @param error the failure, or {@code null} if the child has returned
     * @param restartDelay the time until its restart, or {@code null} if none is planned
     */
    record RecordExit(ChildKey key, long startId, @Nullable String error,
            @Nullable Duration restartDelay) implements Effect {
    }

    /** Log a message at INFO level. */
    record LogInfo(String what) implements Effect {
    }

    /** Remove a node from the cluster. The node may rejoin. */
    record RemoveNode(String node) implements Effect {
    }

    /** Stop listing a node that has removed this one, so that this node can rejoin. */
    record ForgetNode(String node) implements Effect {

    }

    /** Specify what this node does while the cluster is split. */
    record SetMergePreference(MergePreference preference) implements Effect {

    }

    /** Log a message at WARN level. */
    record LogWarning(String what) implements Effect {
    }

    /** Publish an event to the application. */
    record PublishEvent(ProcessHubEvent event) implements Effect {
    }

    /**
     * Queue a {@link CoordinatorInput.Tick} behind the pending inputs. The coordinator
     * has deferred some work so that those inputs are not delayed, and resumes the work
     * on that tick.
     */
    record ContinueWork() implements Effect {
    }

    /**
     * Signal that no children remain to be handed over. This member may leave once its
     * children have ended.
     */
    record Drained() implements Effect {
    }

}
