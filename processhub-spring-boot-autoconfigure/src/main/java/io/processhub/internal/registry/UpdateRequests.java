package io.processhub.internal.registry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.UpdateResult;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.QuorumStatus;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's spec updates on this member. Each update is a single command
 * to the registry map. The member that runs the child then detects the change in the
 * record.
 */
public final class UpdateRequests {

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final QuorumStatus quorum;

    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    /** The pending changes of each child, in the order in which they were requested. */
    private final Map<ChildKey, Deque<Change>> changes = new HashMap<>();

    UpdateRequests(LocalMember member, RegistryView view, MapCalls calls, QuorumStatus quorum) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.quorum = quorum;
    }

    private record Change(Pending call, ChildSpec spec) {
    }

    /** A request and the outcome so far for each of its children. */
    private static final class Pending {

        private final long request;

        private final SequencedMap<ChildKey, Boolean> updated = new LinkedHashMap<>();

        private final List<ChildError> errors;

        /** The children whose change may have been executed without a response. */
        private final Set<ChildKey> inDoubt = new HashSet<>();

        private int open;

        Pending(CoordinatorInput.Update call) {
            this.request = call.request();
            this.errors = new ArrayList<>(call.errors());
            this.open = call.specs().size();
            call.specs().forEach((spec) -> this.updated.put(spec.key(), false));
        }

        void end(ChildKey key, @Nullable ChildError error) {
            this.open--;
            if (error == null) {
                this.updated.put(key, true);
            }
            else {
                this.errors.add(error);
            }
        }

        UpdateResult result() {
            return new UpdateResult(
                    this.updated.keySet().stream().filter((key) -> Boolean.TRUE.equals(this.updated.get(key))).toList(),
                    this.errors);
        }

    }

    public void begin(CoordinatorInput.Update call) {
        Pending begun = new Pending(call);
        if (this.quorum.isMissing()) {
            call.specs().forEach((spec) -> begun.end(spec.key(), this.quorum.noQuorumError(spec.key())));
        }
        if (begun.open == 0) {
            complete(begun);
            return;
        }
        this.pending.put(call.request(), begun);
        for (ChildSpec spec : call.specs()) {
            this.changes.computeIfAbsent(spec.key(), (key) -> new ArrayDeque<>(1)).add(new Change(begun, spec));
            this.member.work().soon(spec.key());
        }
        this.member.later(call.timeout(), () -> expire(call.request()));
    }

    /**
     * Advance the changes of a child.
     * @return whether a registry command was issued
     */
    public boolean reconcile(ChildKey key) {
        Change next = next(key);
        if (next != null) {
            ChildRecord row = this.view.get(key);
            long revision = Math.max(this.member.now().toEpochMilli(), (row == null) ? 0 : row.revision() + 1);
            this.calls.add(new RegistryCommand.ChangeSpec(next.spec(), revision));
        }
        return next != null;
    }

    private @Nullable Change next(ChildKey key) {
        Deque<Change> waiting = this.changes.get(key);
        return (waiting == null) ? null : waiting.peek();
    }

    /** Complete the waiting change if the executed command was that change. */
    public void onResponse(RegistryCommand command, @Nullable ChildRecord row) {
        Change next = next(command.key());
        if (!(command instanceof RegistryCommand.ChangeSpec change) || next == null
                || !next.spec().equals(change.spec())) {
            return;
        }
        ChildError error = error(change.spec(), row);
        if (error != null || row != null && row.spec().equals(row.withOwnPause(change.spec()))) {
            ChildRecord known = this.view.get(command.key());
            boolean lost = row == null && known != null && !known.isRemoved();
            if (!lost) {
                end(next, error);
            }
        }
        // Otherwise a concurrent change has won; retry with a greater revision.
    }

    private static @Nullable ChildError error(ChildSpec wanted, @Nullable ChildRecord row) {
        if (row == null || row.isRemoved()) {
            return new ChildError.NotFound(wanted.key());
        }
        return row.spec().type().equals(wanted.type()) ? null
                : new ChildError.Refused(wanted.key(), "the type cannot be changed from " + row.spec().type() + " to "
                        + wanted.type() + "; stop the child and start it with the new type");
    }

    /** Record that the outcome of a command is unknown, if it was the waiting change. */
    public void onNoResponse(RegistryCommand command) {
        Change next = next(command.key());
        if (next != null && command instanceof RegistryCommand.ChangeSpec change && next.spec().equals(change.spec())) {
            next.call().inDoubt.add(command.key());
        }
    }

    /** Fail the change that the durable store has rejected. */
    public void onRejected(ChildKey key, String reason) {
        Change next = next(key);
        if (next != null) {
            end(next, next.call().inDoubt.contains(key) ? new ChildError.TimedOut(key, "the registry map")
                    : new ChildError.NotStored(key, reason));
        }
    }

    private void expire(long request) {
        Pending late = this.pending.get(request);
        if (late != null) {
            List<Change> open = this.changes.values()
                .stream()
                .flatMap(Deque::stream)
                .filter((change) -> change.call() == late)
                .sorted((one, other) -> one.spec().key().compareTo(other.spec().key()))
                .toList();
            open.forEach((change) -> end(change, new ChildError.TimedOut(change.spec().key(), "the registry map")));
        }
    }

    private void end(Change change, @Nullable ChildError error) {
        ChildKey key = change.spec().key();
        this.changes.computeIfPresent(key, (child, waiting) -> {
            waiting.remove(change);
            return waiting.isEmpty() ? null : waiting;
        });
        change.call().end(key, error);
        if (change.call().open == 0) {
            this.pending.remove(change.call().request);
            complete(change.call());
        }
    }

    private void complete(Pending call) {
        this.member.outbox().add(new Effect.CompleteUpdate(call.request, call.result()));
    }

}
