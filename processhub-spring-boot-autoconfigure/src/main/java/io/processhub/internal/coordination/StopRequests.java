package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.StopResult;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.QuorumProtocol;
import io.processhub.internal.registry.MapCalls;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's stop requests on this member. A stop first marks the child's
 * record as removed. Each member that runs the child then stops it and releases its
 * claim.
 */
final class StopRequests {

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final QuorumProtocol quorum;

    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    private final Map<ChildKey, List<Stop>> byKey = new HashMap<>();

    /**
     * The children that appear to have ended. Their stop is acknowledged once a quorum
     * confirms that this member is not cut off by a network partition.
     */
    private final Set<ChildKey> unconfirmed = new LinkedHashSet<>();

    StopRequests(LocalMember member, RegistryView view, MapCalls calls, QuorumProtocol quorum) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.quorum = quorum;
    }

    private static final class Pending {

        private final CoordinatorInput.Stop call;

        /**
         * The timestamp that this request writes into the records it removes. It
         * identifies them as removed by this request, even after a retry.
         */
        private final long begunAt;

        private final Map<ChildKey, Stop> open = new LinkedHashMap<>();

        private final Map<ChildKey, List<MemberId>> stopped = new HashMap<>();

        private final List<ChildError> errors = new ArrayList<>();

        Pending(CoordinatorInput.Stop call, long begunAt) {
            this.call = call;
            this.begunAt = begunAt;
        }

    }

    /** The stop of one child within one request. */
    private static final class Stop {

        private final Pending call;

        /**
         * The members that had a claim when the record was removed, or {@code null} until
         * the registry map confirms the removal.
         */
        private @Nullable List<MemberId> holders;

        /**
         * The ID of the start request that created the child, or {@code null} if it is
         * not known yet.
         */
        private @Nullable Long startId;

        /**
         * The members that had a claim when {@link #startId} was set, according to this
         * member's copy of the registry.
         */
        private List<MemberId> before = List.of();

        /** Whether a removal may have been executed without a response. */
        private boolean inDoubt;

        private Instant removedAt = Instant.MIN;

        /** When this member first observed that the child had ended on all members. */
        private @Nullable Instant endedAt;

        Stop(Pending call) {
            this.call = call;
        }

        /**
         * Remember which start request created the child, unless one is already
         * remembered.
         */
        void bindTo(@Nullable ChildRecord row) {
            if (this.startId == null && row != null) {
                this.startId = row.startId();
                this.before = holders(row);
            }
        }

    }

    void begin(CoordinatorInput.Stop call) {
        Pending pending = new Pending(call, this.member.nowAsRemoval());
        if (this.quorum.status().isMissing()) {
            call.keys().forEach((key) -> pending.errors.add(this.quorum.status().noQuorumError(key)));
            complete(pending);
            return;
        }
        this.pending.put(call.request(), pending);
        // Extend the timeout by the longest grace period of the children.
        Duration longestGrace = Duration.ZERO;
        for (ChildKey key : call.keys()) {
            ChildRecord row = this.view.get(key);
            if (row != null && row.spec().shutdown().compareTo(longestGrace) > 0) {
                longestGrace = row.spec().shutdown();
            }
            Stop stop = new Stop(pending);
            stop.bindTo(row);
            pending.open.put(key, stop);
            this.byKey.computeIfAbsent(key, (k) -> new ArrayList<>(1)).add(stop);
            this.member.work().soon(key);
        }
        long request = call.request();
        this.member.later(call.timeout().plus(longestGrace), () -> expire(request));
    }

    /** Return the children that have pending stops. */
    Set<ChildKey> keys() {
        return this.byKey.keySet();
    }

    /**
     * Advance the stops of a child.
     * @return whether a registry command was issued
     */
    boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        List<Stop> stops = this.byKey.get(key);
        if (stops == null) {
            return false;
        }
        stops.forEach(this::repeatIfQuorumWasLost);
        Stop next = stops.stream().filter((stop) -> stop.holders == null).findFirst().orElse(null);
        if (next != null) {
            this.calls.add(removal(next, key, row));
            return true;
        }
        List.copyOf(stops)
            .stream()
            .filter((stop) -> hasEnded(stop, row) && isConfirmed(key, stop))
            .forEach((stop) -> stopped(key, stop));
        return false;
    }

    /**
     * Create the command that removes a child. If known, the command names the start
     * request that created the child. It then has no effect on a child that is started
     * again before the command is executed or retried.
     */
    private static RegistryCommand removal(Stop stop, ChildKey key, @Nullable ChildRecord row) {
        stop.bindTo(row);
        return (stop.startId == null) ? new RegistryCommand.Remove(key, stop.call.begunAt, stop.call.call.ending())
                : new RegistryCommand.Withdraw(key, stop.startId, stop.call.begunAt, stop.call.call.ending());
    }

    private static List<MemberId> holders(ChildRecord row) {
        return row.claims().stream().map(Claim::member).toList();
    }

    /**
     * Repeat a removal that was executed before or during a loss of quorum. It may have
     * been written during a network partition, and discarded when the partition healed.
     */
    private void repeatIfQuorumWasLost(Stop stop) {
        if (stop.holders != null && stop.removedAt.isBefore(this.quorum.lease().validSince())) {
            stop.holders = null;
            stop.inDoubt = true;
            stop.endedAt = null;
        }
    }

    /**
     * Return whether a quorum has confirmed this member's lease since the child ended.
     * Without that confirmation, the other side of a partition could have taken over the
     * child without knowing that it was stopped.
     */
    private boolean isConfirmed(ChildKey key, Stop stop) {
        if (!this.quorum.voting().isRequired()) {
            return true;
        }
        Instant overAt = stop.endedAt;
        if (overAt == null) {
            stop.endedAt = this.member.now();
            this.quorum.lease().renewSoon();
        }
        else if (this.quorum.lease().isConfirmedSince(overAt)) {
            return true;
        }
        this.unconfirmed.add(key);
        return false;
    }

    /** Continue the stops that were waiting for a lease confirmation. */
    void leaseRenewed() {
        this.member.work().soon(this.unconfirmed);
        this.unconfirmed.clear();
    }

    /**
     * Return whether the stopped child has ended on all members, or has been started
     * again.
     */
    private boolean hasEnded(Stop stop, @Nullable ChildRecord row) {
        return row == null || !Objects.equals(row.startId(), stop.startId)
                || row.isRemoved() && row.claims().stream().allMatch((claim) -> this.member.isDown(claim.member()));
    }

    private void fail(Stop stop, ChildError error) {
        stop.call.errors.add(error);
        close(error.key(), stop);
    }

    private void stopped(ChildKey key, Stop stop) {
        stop.call.stopped.put(key, stop.holders == null ? List.of() : stop.holders);
        close(key, stop);
    }

    /** Advance the waiting stops if the executed command was a removal. */
    void onResponse(RegistryCommand command, @Nullable ChildRecord row) {
        switch (command) {
            case RegistryCommand.Remove remove -> onResponse(remove.key(), remove.now(), null, row);
            case RegistryCommand.Withdraw withdraw ->
                onResponse(withdraw.key(), withdraw.now(), withdraw.startId(), row);
            default -> {
                // Other commands do not affect stops.
            }
        }
    }

    private void onResponse(ChildKey key, long now, @Nullable Long startId, @Nullable ChildRecord row) {
        ChildRecord known = this.view.get(key);
        if (known != null && ((row == null) ? !known.isSettled()
                : !known.isRemoved() && known.isNewerThan(row) && row.isSettled())) {
            return;
        }
        for (Stop stop : List.copyOf(this.byKey.getOrDefault(key, List.of()))) {
            if (row != null && !row.isRemoved() && startId != null && startId != row.startId()) {
                if (startId.equals(stop.startId)) {
                    onStartedAgain(key, stop);
                }
            }
            else if (row != null && (row.removedAt() == now || !row.claims().isEmpty())) {
                stop.startId = row.startId();
                stop.holders = holders(row);
                stop.removedAt = this.member.now();
            }
            else if (stop.holders == null) {
                fail(stop, new ChildError.NotFound(key));
            }
        }
    }

    /**
     * Handle a child that was created by a different start request than this stop
     * expected. If a removal by this stop received no response, it may have stopped the
     * expected child, so the stop is complete. Otherwise this member's copy of the
     * registry was outdated, and the current child must still be stopped.
     */
    private void onStartedAgain(ChildKey key, Stop stop) {
        if (stop.inDoubt && stop.before.isEmpty()) {
            fail(stop, new ChildError.NotFound(key));
        }
        else if (stop.inDoubt) {
            stop.holders = stop.before;
            stopped(key, stop);
        }
        else {
            stop.startId = null;
        }
    }

    /** Record that the outcome of a command is unknown, if it was a removal. */
    void onNoResponse(RegistryCommand command) {
        if (command instanceof RegistryCommand.Remove || command instanceof RegistryCommand.Withdraw) {
            this.byKey.getOrDefault(command.key(), List.of())
                .stream()
                .filter((stop) -> stop.holders == null)
                .forEach((stop) -> stop.inDoubt = true);
        }
    }

    /** Fail the stops whose removal the durable store has rejected. */
    void onRejected(ChildKey key, String reason) {
        for (Stop stop : List.copyOf(this.byKey.getOrDefault(key, List.of()))) {
            if (stop.holders == null) {
                fail(stop, stop.inDoubt ? new ChildError.TimedOut(key, "the registry map")
                        : new ChildError.NotStored(key, reason));
            }
        }
    }

    private void expire(long request) {
        Pending pending = this.pending.get(request);
        if (pending != null) {
            new TreeMap<>(pending.open).forEach(this::timeOut);
        }
    }

    private void timeOut(ChildKey key, Stop stop) {
        String waitedFor = (stop.holders == null) ? "the registry map"
                : String.join(", ", stop.holders.stream().map(MemberId::value).toList());
        fail(stop, new ChildError.TimedOut(key, waitedFor));
    }

    private void close(ChildKey key, Stop stop) {
        this.byKey.computeIfPresent(key, (k, stops) -> {
            stops.remove(stop);
            return stops.isEmpty() ? null : stops;
        });
        stop.call.open.remove(key);
        if (stop.call.open.isEmpty() && this.pending.remove(stop.call.call.request()) != null) {
            complete(stop.call);
        }
    }

    private void complete(Pending pending) {
        Map<ChildKey, List<MemberId>> stopped = new LinkedHashMap<>();
        for (ChildKey key : pending.call.keys()) {
            List<MemberId> members = pending.stopped.get(key);
            if (members != null) {
                stopped.put(key, members);
            }
        }
        StopResult result = new StopResult(stopped, pending.errors);
        this.member.outbox().add(new Effect.CompleteStop(pending.call.request(), result));
    }

}
