package io.processhub.internal.registry;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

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
 * Changes of specs that the application on this member has asked for. Each is one command
 * to the registry map; whoever runs the child finds the difference in its row.
 */
public final class UpdateRequests {

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final QuorumStatus quorum;

    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    /** Changes without an answer, in the order in which they were asked for. */
    private final Map<ChildKey, Deque<Change>> changes = new HashMap<>();

    UpdateRequests(LocalMember member, RegistryView view, MapCalls calls, QuorumStatus quorum) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.quorum = quorum;
    }

    private record Change(Pending call, ChildSpec spec) {
    }

    /** A call, and what has become of its children; null of those that are open. */
    private static final class Pending {

        private final long request;

        private final SequencedMap<ChildKey, Boolean> updated = new LinkedHashMap<>();

        private final List<ChildError> errors;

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
            call.specs().forEach((spec) -> begun.end(spec.key(), this.quorum.refusal(spec.key())));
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
     * Goes on with the changes of a child; answers whether a call to the map was begun.
     */
    public boolean settle(ChildKey key) {
        Change next = next(key);
        if (next != null) {
            ChildRecord row = this.view.row(key);
            long revision = Math.max(this.member.now().toEpochMilli(), (row == null) ? 0 : row.revision() + 1);
            this.calls.add(new RegistryCommand.ChangeSpec(next.spec(), revision));
        }
        return next != null;
    }

    private @Nullable Change next(ChildKey key) {
        Deque<Change> waiting = this.changes.get(key);
        return (waiting == null) ? null : waiting.peek();
    }

    /** The map has carried out a command; if it was a change, whoever waits is told. */
    public void answered(RegistryCommand command, @Nullable ChildRecord row) {
        Change next = next(command.key());
        if (!(command instanceof RegistryCommand.ChangeSpec change) || next == null
                || !next.spec().equals(change.spec())) {
            return;
        }
        ChildError error = error(change.spec(), row);
        if (error != null || row != null && row.spec().equals(change.spec())) {
            ChildRecord known = this.view.row(command.key());
            boolean lost = row == null && known != null && !known.isRemoved();
            if (!lost) {
                end(next, error);
            }
        }
        // else somebody was quicker: it is changed again, with a greater revision
    }

    private static @Nullable ChildError error(ChildSpec wanted, @Nullable ChildRecord row) {
        if (row == null || row.isRemoved()) {
            return new ChildError.NotFound(wanted.key());
        }
        return row.spec().type().equals(wanted.type()) ? null : new ChildError.Refused(wanted.key(), "its type is "
                + row.spec().type() + ", and stays so; to make it a " + wanted.type() + " stop it, and start it anew");
    }

    /** The durable store did not take the change: the child stays as it was. */
    public void refused(ChildKey key, String reason) {
        Change next = next(key);
        if (next != null) {
            end(next, new ChildError.NotStored(key, reason));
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
