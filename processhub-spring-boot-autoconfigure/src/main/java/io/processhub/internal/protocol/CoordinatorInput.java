package io.processhub.internal.protocol;

import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.internal.coordination.HubCoordinator;
import io.processhub.restart.ExitReason;
import org.jspecify.annotations.Nullable;

/** What has happened: everything a {@link HubCoordinator} ever hears of. */
public sealed interface CoordinatorInput {

    /**
     * The cluster consists of these nodes.
     *
     * @param self this one
     * @param nodes all, eldest first, this one included
     * @param protocol least number of the protocol that one of them knows
     */
    record NodesChanged(String self, List<String> nodes, int protocol) implements CoordinatorInput {

        public NodesChanged {
            nodes = List.copyOf(nodes);
        }

        public NodesChanged(String self, List<String> nodes) {
            this(self, nodes, Message.PROTOCOL);
        }
    }

    /**
     * Nodes have come, and parts of the maps are on their way to them, which makes calls
     * to those slow; or no more. A hint: it may come late, or not at all.
     */
    record Repartitioning(boolean on) implements CoordinatorInput {
    }

    /**
     * A message was not heard because no hub listens on that node. There may be one
     * later.
     */
    record Absent(String node) implements CoordinatorInput {
    }

    /** A message arrived. */
    record Received(Message message) implements CoordinatorInput {
    }

    /**
     * The application wants children started.
     *
     * @param request number of the call, unique in the cluster and for ever
     * @param specs distinct keys; arguments are JSON
     * @param errors what was found wrong before
     * @param checkExisting whether one that exists refuses all
     * @param timeout how long answers are awaited
     * @param awaitBuilt whether children that cannot be built have failed to start
     * @param unlessStopped whether children that were stopped stay so
     */
    record Start(long request, List<ChildSpec> specs, List<ChildError> errors, boolean checkExisting, Duration timeout,
            boolean awaitBuilt, boolean unlessStopped) implements CoordinatorInput {

        public Start {
            specs = List.copyOf(specs);
            errors = List.copyOf(errors);
        }

        public Start(long request, List<ChildSpec> specs, List<ChildError> errors, boolean checkExisting,
                Duration timeout) {
            this(request, specs, errors, checkExisting, timeout, false, false);
        }
    }

    /**
     * What a start was answered with as failed, though it may still happen, is to be as
     * if it had never been started.
     *
     * @param request number of the start
     */
    record GiveUp(long request) implements CoordinatorInput {
    }

    /**
     * The application wants children stopped.
     *
     * @param request number of the call, unique in the cluster and for ever
     * @param timeout how long answers are awaited, beyond the time that the children have
     * to end
     */
    record Stop(long request, List<ChildKey> keys, Duration timeout) implements CoordinatorInput {

        public Stop {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The application wants the specs of children changed.
     *
     * @param request number of the call, unique in the cluster and for ever
     * @param specs distinct keys; arguments are JSON
     * @param errors what was found wrong before
     * @param timeout how long answers are awaited
     */
    record Update(long request, List<ChildSpec> specs, List<ChildError> errors,
            Duration timeout) implements CoordinatorInput {

        public Update {
            specs = List.copyOf(specs);
            errors = List.copyOf(errors);
        }
    }

    /**
     * The registry map carried out a call.
     *
     * @param rows the rows as they now stand, in the order of the commands; null where
     * there is none
     */
    record MapAnswered(long call, List<@Nullable ChildRecord> rows) implements CoordinatorInput {
    }

    /**
     * The registry map did not answer in time; the call may have been carried out or not,
     * or may yet be.
     */
    record MapFailed(long call, String reason) implements CoordinatorInput {
    }

    /**
     * The registry map carried out a part of a call; the durable store took nothing of
     * the rest, which therefore was not carried out.
     *
     * @param rows as in {@link MapAnswered}; null for those that were refused
     * @param reasons why, by the children that were refused
     */
    record MapRefused(long call, List<@Nullable ChildRecord> rows,
            Map<ChildKey, String> reasons) implements CoordinatorInput {
    }

    /**
     * The part of the registry map that lives on this node was compared with the view.
     *
     * @param newer rows of the map that are newer than those of the view
     * @param behind keys whose row in the view is newer than in the map, or missing there
     * @param expired rows of the map whose tombstones have served their time
     */
    record Scanned(List<ChildRecord> newer, List<ChildKey> behind,
            List<ChildRecord> expired) implements CoordinatorInput {

        public Scanned {
            newer = List.copyOf(newer);
            behind = List.copyOf(behind);
            expired = List.copyOf(expired);
        }
    }

    /**
     * The bean of a child that is about to come here was built.
     *
     * @param failure why it was not; null if it was
     */
    record ChildPrepared(ChildKey key, @Nullable String failure) implements CoordinatorInput {
    }

    /**
     * An incarnation that was to be frozen goes on here.
     *
     * @param deferred whether the child itself asked for time; otherwise its state could
     * not be handed over
     * @param reason why, as a clause
     */
    record MoveRefused(ChildKey key, long epoch, int incarnation, boolean deferred,
            String reason) implements CoordinatorInput {
    }

    /**
     * The state of a child refuses an incarnation, because it was opened under a greater
     * epoch: by a later claim, or by one that is void since a split or a lost row, and
     * that the registry has forgotten. The incarnation ends.
     *
     * @param by that epoch
     */
    record ClaimSuperseded(ChildKey key, long epoch, int incarnation, long by) implements CoordinatorInput {
    }

    /**
     * An incarnation has found that it may not act, and never will again, though its
     * thread may go on: its lease was over for too long, or another member was to have
     * the child. This member may have missed that, or have renewed the lease since.
     */
    record ChildFenced(ChildKey key, long epoch, int incarnation) implements CoordinatorInput {
    }

    /** An incarnation's bean is built, and it runs. */
    record ChildUp(ChildKey key, long epoch, int incarnation) implements CoordinatorInput {
    }

    /** An incarnation has ended; its thread and bean are gone. */
    record ChildExited(ChildKey key, long epoch, int incarnation, ExitReason reason) implements CoordinatorInput {
    }

    /** An incarnation was told to stop, its grace is over, and it still runs. */
    record ChildStuck(ChildKey key, long epoch, int incarnation, String stack) implements CoordinatorInput {
    }

    /**
     * The arbiter has answered, or not in time; then it may have decided what it was
     * asked for.
     *
     * @param ruling what it has decided last, perhaps just now; null if nothing yet
     * @param failure why there is no answer, as a clause; null if there is one
     */
    record Ruled(@Nullable ArbiterRecord ruling, @Nullable String failure) implements CoordinatorInput {
    }

    /** Time has passed. */
    record Tick() implements CoordinatorInput {
    }

    /** This node fell out of the cluster for good while its JVM lives on. */
    record Lost(String reason) implements CoordinatorInput {
    }

    /** How busy this member is, from 0 to 1. */
    record Load(double load) implements CoordinatorInput {
    }

    /**
     * This member is to hand over its children and leave.
     *
     * @param stays whether it keeps serving the application's requests afterwards; the
     * runtime then sends the goodbye message when it stops
     */
    record Drain(boolean stays) implements CoordinatorInput {

        /** Leave as soon as the children are handed over. */
        public Drain() {
            this(false);
        }

    }

    /** This member takes no more children, or does so again, and keeps what it has. */
    record Cordon(boolean on) implements CoordinatorInput {
    }

    /** This member is to have another share of the children. */
    record Weight(double weight) implements CoordinatorInput {
    }

    /**
     * Children that run are to stay where they are, on all members, or may move again.
     */
    record PauseMoves(boolean on) implements CoordinatorInput {
    }

    /** Children that were moved by hand are to go where they belong, on all members. */
    record Rebalance() implements CoordinatorInput {
    }

    /** The sources of children are to be asked soon. */
    record Refresh() implements CoordinatorInput {
    }

    /** The application wants a child to run on another member. */
    record Move(long request, ChildKey key, MemberId target) implements CoordinatorInput {
    }

    /** Someone wants the child under a claim started anew. */
    record Restart(ChildKey key, MemberId holder, long epoch) implements CoordinatorInput {
    }

    /** The cluster has this many members from now on; someone knows it for sure. */
    record ResetClusterSize(int members) implements CoordinatorInput {
    }

}
