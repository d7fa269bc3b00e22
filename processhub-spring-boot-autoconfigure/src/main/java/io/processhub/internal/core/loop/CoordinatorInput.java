package io.processhub.internal.core.loop;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/**
 * An event or request that the {@code HubCoordinator} processes. The coordinator has no
 * other inputs.
 */
public sealed interface CoordinatorInput {

    /**
     * The cluster's list of nodes has changed. A node is a Hazelcast instance, which may
     * or may not run this hub.
     *
     * @param self the local node
     * @param nodes all nodes including the local one, oldest first
     */
    record NodesChanged(String self, List<String> nodes) implements CoordinatorInput {

        public NodesChanged {
            nodes = List.copyOf(nodes);
        }

    }

    /**
     * Map partitions have started or finished migrating to new nodes. Map calls are slow
     * during the migration. This is only a hint, which may arrive late or not at all.
     */
    record Repartitioning(boolean on) implements CoordinatorInput {
    }

    /**
     * A message was not delivered because no hub is listening on the node. A hub may
     * start there later.
     */
    record Absent(String node) implements CoordinatorInput {
    }

    /** A message has arrived. */
    record Received(Message message) implements CoordinatorInput {
    }

    /**
     * The application requests that children be started.
     *
     * @param request the request ID, which is unique in the cluster and never reused
     * @param specs the specs, with distinct keys and with arguments as JSON
     * @param errors the errors that validation has already found
     * @param checkExisting whether to reject all children if one of them exists
     * @param timeout how long to wait for responses
     * @param awaitBuilt whether a start fails if the child's bean cannot be created
     * @param unlessStopped whether children that were stopped remain stopped
     * @param durable whether starting the children involves a database
     */
    record Start(long request, List<ChildSpec> specs, List<ChildError> errors, boolean checkExisting, Duration timeout,
            boolean awaitBuilt, boolean unlessStopped, boolean durable) implements CoordinatorInput {

        public Start {
            specs = List.copyOf(specs);
            errors = List.copyOf(errors);
        }

    }

    /**
     * Roll back the children of a start request that were reported as failed but may
     * still start.
     *
     * @param request the ID of the start request
     */
    record RollBackStart(long request) implements CoordinatorInput {
    }

    /**
     * The application requests that children be stopped.
     *
     * @param request the request ID, which is unique in the cluster and never reused
     * @param timeout how long to wait for responses, in addition to the children's grace
     * period
     * @param ending names who requested the stop
     */
    record Stop(long request, List<ChildKey> keys, Duration timeout, Ending ending) implements CoordinatorInput {

        public Stop {
            keys = List.copyOf(keys);
        }

    }

    /**
     * The application requests that children be paused or resumed. Results in
     * {@link Effect.CompleteUpdate}.
     *
     * @param request the request ID, which is unique in the cluster and never reused
     * @param keys the distinct keys of the children
     * @param timeout how long to wait for responses, in addition to the children's grace
     * period
     */
    record SetPaused(long request, List<ChildKey> keys, boolean paused, Duration timeout) implements CoordinatorInput {

        public SetPaused {
            keys = List.copyOf(keys);
        }

    }

    /**
     * The application requests that the specs of children be updated.
     *
     * @param request the request ID, which is unique in the cluster and never reused
     * @param specs the specs, with distinct keys and with arguments as JSON
     * @param errors the errors that validation has already found
     * @param timeout how long to wait for responses
     */
    record Update(long request, List<ChildSpec> specs, List<ChildError> errors,
            Duration timeout) implements CoordinatorInput {

        public Update {
            specs = List.copyOf(specs);
            errors = List.copyOf(errors);
        }
    }

    /**
     * The registry map has executed a call.
     *
     * @param records the resulting records in the order of the commands, with
     * {@code null} for a record that does not exist
     */
    record MapResponse(long call, List<@Nullable ChildRecord> records) implements CoordinatorInput {
    }

    /**
     * The registry map did not respond in time. The call may or may not have been
     * executed, and may still be executed later.
     */
    record MapFailed(long call, String reason) implements CoordinatorInput {
    }

    /**
     * The registry map has executed only part of a call. The durable store rejected the
     * remaining commands, so they were not applied.
     *
     * @param records as in {@link MapResponse}, with {@code null} for rejected commands
     * @param reasons the reason for each rejected child
     */
    record MapRejected(long call, List<@Nullable ChildRecord> records,
            Map<ChildKey, String> reasons) implements CoordinatorInput {
    }

    /**
     * The records that this node stores for the registry map have been compared with this
     * member's local copy of the registry.
     *
     * @param newer the records that are newer in the map than in the local copy
     * @param behind the keys whose records are newer in the local copy, or missing from
     * the map
     * @param expired the expired tombstones (records of stopped children) in the map
     * @param complete {@code false} if the store has failed to load some records
     */
    record Scanned(List<ChildRecord> newer, List<ChildKey> behind, List<ChildRecord> expired,
            boolean complete) implements CoordinatorInput {

        public Scanned {
            newer = List.copyOf(newer);
            behind = List.copyOf(behind);
            expired = List.copyOf(expired);
        }

        public Scanned(List<ChildRecord> newer, List<ChildKey> behind, List<ChildRecord> expired) {
            this(newer, behind, expired, true);
        }
    }

    /** A scan of the registry map has failed, entirely or for some records. */
    record ScanFailed(Effect.ScanMap scan) implements CoordinatorInput {
    }

    /**
     * Creation of the bean for a child that is about to migrate to this member has
     * finished.
     *
     * @param failure why the bean could not be created, or {@code null} on success
     */
    record ChildPrepared(ChildKey key, @Nullable String failure) implements CoordinatorInput {
    }

    /** A child instance has no running work that a move would interrupt. */
    record WorkEnded(ChildKey key, long epoch, int incarnation) implements CoordinatorInput {
    }

    /**
     * A child was not stopped for a requested move, and continues to run on this member.
     *
     * @param deferred {@code true} if the child deferred the move, {@code false} if its
     * state could not be handed over
     * @param reason the reason, as a clause
     */
    record MoveRejected(ChildKey key, long epoch, int incarnation, boolean deferred,
            String reason) implements CoordinatorInput {
    }

    /**
     * A child instance is ending because its stored state was opened under a greater
     * epoch than its own. That epoch may belong to a newer claim. It may also belong to a
     * claim that is no longer in the registry, because of a network partition or a lost
     * record.
     *
     * @param by the greater epoch
     */
    record ClaimSuperseded(ChildKey key, long epoch, int incarnation, long by) implements CoordinatorInput {
    }

    /**
     * A running range needs further epochs for its entities. It receives them through
     * {@link Effect.ChangeClaim}, without being stopped.
     *
     * @param above an epoch that the new claim must exceed
     */
    record EpochsRequested(ChildKey key, long epoch, int incarnation, long above) implements CoordinatorInput {
    }

    /**
     * A child instance has become permanently inactive, although its thread may still be
     * running. Either its lease was expired for too long, or the child was about to be
     * granted to another member. This input is needed because the coordinator may not
     * have noticed that, or may have renewed the lease since. A child that has sent no
     * heartbeat in time is reported in the same way, and then exits with a failure.
     */
    record ChildFenced(ChildKey key, long epoch, int incarnation) implements CoordinatorInput {
    }

    /**
     * This member's address has disappeared from its machine, or has returned. Meanwhile,
     * the silence of other members says nothing about them.
     */
    record AddressLost(boolean lost) implements CoordinatorInput {
    }

    /** An active instance has begun to send heartbeats, or has become quiet. */
    record Heartbeats(ChildKey key, long epoch, int incarnation, boolean quiet) implements CoordinatorInput {

    }

    /** This member has to prove itself. Must precede the first {@link NodesChanged}. */
    record BeginProbation() implements CoordinatorInput {

    }

    /**
     * This unproven member has polled a source without applying the result.
     *
     * @param returned the children that the source has returned
     * @param maxOmittedShare the share of the running children that it may omit
     */
    record SourceTried(String source, Set<ChildKey> returned, @Nullable String failure,
            double maxOmittedShare) implements CoordinatorInput {

    }

    /** The status of a source has changed. It is null if this member does not poll it. */
    record SourceChanged(String source, @Nullable SourceStatus status) implements CoordinatorInput {

    }

    /**
     * A child's bean has been created and is running.
     *
     * @param heartbeatTimeout that of its type, or {@code null} if it sends no heartbeats
     */
    record ChildUp(ChildKey key, long epoch, int incarnation,
            @Nullable Duration heartbeatTimeout) implements CoordinatorInput {

        public ChildUp(ChildKey key, long epoch, int incarnation) {
            this(key, epoch, incarnation, null);
        }
    }

    /**
     * A child instance has ended: its thread has terminated and its bean has been
     * destroyed.
     */
    record ChildExited(ChildKey key, long epoch, int incarnation, ExitReason reason) implements CoordinatorInput {
    }

    /**
     * A child instance is still running although it was requested to stop and its grace
     * period has elapsed.
     */
    record ChildStuck(ChildKey key, long epoch, int incarnation, String stack) implements CoordinatorInput {
    }

    /**
     * The outcome of a request to the arbiter. A request that failed or timed out may
     * still have been executed.
     *
     * @param arbiterRecord the arbiter's current record, possibly written by this
     * request, or {@code null} if there is none yet
     * @param failure a clause that describes why there is no response, or {@code null} on
     * success
     */
    record ArbiterResponse(@Nullable ArbiterRecord arbiterRecord,
            @Nullable String failure) implements CoordinatorInput {
    }

    /**
     * The outcome of {@link Effect.ReadArbiter}.
     *
     * @param arbiterRecord the current record, or {@code null} if there is none or the
     * read failed
     */
    record ArbiterRead(@Nullable ArbiterRecord arbiterRecord) implements CoordinatorInput {

    }

    /**
     * Names earlier members at this address and machine that ended without beginning to
     * leave, and so cannot have {@linkplain VotingMessage.Resignation resigned}.
     */
    record CrashedPredecessors(List<MemberId> members) implements CoordinatorInput {

        public CrashedPredecessors {
            members = List.copyOf(members);
        }

    }

    /** The process was paused for so long that the cluster may have removed it. */
    record Resumed() implements CoordinatorInput {
    }

    /** Time has passed. Lets the coordinator run due timers and deferred work. */
    record Tick() implements CoordinatorInput {
    }

    /**
     * This node has permanently dropped out of the cluster, although its JVM is still
     * running.
     */
    record Lost(String reason) implements CoordinatorInput {
    }

    /** A sample of this member's load, from 0 to 1. */
    record Load(double load) implements CoordinatorInput {
    }

    /**
     * A request that this member hand over its children and leave.
     *
     * @param stays whether the member continues to serve the application's requests
     * afterward; if so, its {@link Message.Goodbye} is sent only when the hub stops
     */
    record Drain(boolean stays) implements CoordinatorInput {

    }

    /** This draining member stops after the given time, even if it still has children. */
    record DrainTimeout(Duration timeout) implements CoordinatorInput {
    }

    /**
     * A request to cordon or uncordon this member. A cordoned member retains its children
     * but accepts no new ones.
     *
     * @param starting whether the cordon only awaits the start of the application
     */
    record Cordon(boolean on, boolean starting) implements CoordinatorInput {

        public Cordon(boolean on) {
            this(on, false);
        }

    }

    /**
     * A request to change this member's weight, and with it its share of the children.
     */
    record Weight(double weight) implements CoordinatorInput {
    }

    /** A request to pause or resume the moves of running children on all members. */
    record PauseMoves(boolean on) implements CoordinatorInput {
    }

    /** A request to return manually moved children to their owners, on all members. */
    record Rebalance() implements CoordinatorInput {
    }

    /** A request to poll the child sources soon. */
    record Refresh() implements CoordinatorInput {
    }

    /** A request to move a child to another member. */
    record Move(long request, ChildKey key, MemberId target) implements CoordinatorInput {
    }

    /**
     * A request to restart the replica that runs under the given claim.
     *
     * @param all whether the child's other replicas restart too
     */
    record Restart(ChildKey key, MemberId holder, long epoch, boolean all) implements CoordinatorInput {

        public Restart(ChildKey key, MemberId holder, long epoch) {
            this(key, holder, epoch, false);
        }

        /** Return the request to restart all replicas of a child that has claims. */
        public static Restart all(ChildRecord row) {
            Claim claim = row.active().orElse(row.claims().getFirst());
            return new Restart(row.key(), claim.member(), claim.epoch(), true);
        }
    }

    /**
     * An operator declares that the cluster has the given number of members from now on.
     */
    record ResetClusterSize(int members) implements CoordinatorInput {
    }

}
