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

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.UpdateResult;
import io.processhub.internal.protocol.ChildTraits;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Pauses;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.quorum.QuorumProtocol;
import io.processhub.internal.registry.MapCalls;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's requests to pause and resume children on this member. A
 * request first writes the child's record. A pause then waits until all claims are
 * released (see {@link PausedChildren}). Under a quorum strategy, a request also waits
 * until a quorum has confirmed that this member was not partitioned when it wrote.
 */
final class PauseRequests {

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final QuorumProtocol quorum;

    private final Map<Long, Pending> pending = new HashMap<>();

    /** The open changes of each child, in the order in which they were requested. */
    private final Map<ChildKey, List<Change>> changes = new LinkedHashMap<>();

    /** The children whose changes wait only for a lease confirmation. */
    private final Set<ChildKey> unconfirmed = new LinkedHashSet<>();

    PauseRequests(LocalMember member, RegistryView view, MapCalls calls, QuorumProtocol quorum) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.quorum = quorum;
    }

    private static final class Pending {

        private final CoordinatorInput.SetPaused call;

        private final Map<ChildKey, Change> open = new LinkedHashMap<>();

        private final Map<ChildKey, ChildError> errors = new LinkedHashMap<>();

        Pending(CoordinatorInput.SetPaused call) {
            this.call = call;
        }

    }

    /** The pause or resume of one child within one request. */
    private static final class Change {

        private final Pending request;

        private final ChildKey key;

        /** The latest command. It is repeated unchanged if it gets no response. */
        private RegistryCommand.@Nullable SetPaused command;

        /** When the registry map confirmed the command, or {@code null} until then. */
        private @Nullable Instant writtenAt;

        /** Whether an earlier command may have taken effect. */
        private boolean inDoubt;

        Change(Pending request, ChildKey key) {
            this.request = request;
            this.key = key;
        }

        boolean pauses() {
            return this.request.call.paused();
        }

    }

    void begin(CoordinatorInput.SetPaused call) {
        Pending request = new Pending(call);
        Duration longestGrace = Duration.ZERO;
        for (ChildKey key : call.keys()) {
            ChildError error = rejection(key);
            if (error != null) {
                request.errors.put(key, error);
                continue;
            }
            ChildRecord row = this.view.get(key);
            if (call.paused() && row != null && row.spec().shutdown().compareTo(longestGrace) > 0) {
                longestGrace = row.spec().shutdown();
            }
            Change change = new Change(request, key);
            request.open.put(key, change);
            this.changes.computeIfAbsent(key, (_) -> new ArrayList<>(1)).add(change);
            this.member.work().soon(key);
        }
        if (request.open.isEmpty()) {
            complete(request);
            return;
        }
        long number = call.request();
        this.pending.put(number, request);
        this.member.later(call.timeout().plus(longestGrace), () -> expire(number));
    }

    private @Nullable ChildError rejection(ChildKey key) {
        if (ChildTraits.of(key).startsOnDemand()) {
            return new ChildError.Refused(key, "an entity cannot be paused or resumed, because any call activates it");
        }

        return this.quorum.status().isMissing() ? this.quorum.status().noQuorumError(key) : null;
    }

    /** Return the children that have open changes. */
    Set<ChildKey> keys() {
        return this.changes.keySet();
    }

    /**
     * Advance the changes of a child.
     * @return whether a registry command was issued
     */
    boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        if (!this.changes.containsKey(key)) {
            return false;
        }
        for (Change change : changesOf(key)) {
            if (change.writtenAt != null && change.writtenAt.isBefore(this.quorum.lease().validSince())) {
                // The quorum was lost since, so the write may have gone to the minority
                // side of a partition.
                change.writtenAt = null;
                change.inDoubt = true;
            }
            if (change.writtenAt != null) {
                awaitEffect(change, row);
            }
            else if (write(change, row)) {
                return true;
            }
        }
        return false;
    }

    private boolean write(Change change, @Nullable ChildRecord row) {
        // Check again, because the quorum may have been lost.
        ChildError error = rejection(change.key);
        if (error != null) {
            end(change, error);
            return false;
        }
        if (change.command == null) {
            long revision = Math.max(this.member.now().toEpochMilli(), (row == null) ? 0 : row.pauseRevision() + 1);
            change.command = new RegistryCommand.SetPaused(change.key, (row == null) ? 0 : row.startId(),
                    change.pauses(), revision);
        }
        this.calls.add(change.command);
        return true;
    }

    /** Handle the map's response if the executed command belongs to an open change. */
    void onResponse(RegistryCommand command, @Nullable ChildRecord row) {
        if (!(command instanceof RegistryCommand.SetPaused sent)) {
            return;
        }
        ChildRecord known = this.view.get(sent.key());
        for (Change change : changesOf(sent.key())) {
            if (change.writtenAt != null || !sent.equals(change.command)) {
                continue;
            }
            boolean gone = row == null || row.isRemoved();
            if (gone && (known == null || known.isRemoved())) {
                end(change, new ChildError.NotFound(sent.key()));
            }
            else if (row != null && !gone && row.startId() == sent.startId() && Pauses.isRequested(row) == sent.paused()
                    && isAsRecent(row, known)) {
                change.writtenAt = this.member.now();
                this.quorum.lease().renewSoon();
            }
            else {
                // The view or the map was outdated, or a concurrent change has won. Retry
                // with the current record.
                change.command = null;
            }
        }
    }

    private static boolean isAsRecent(ChildRecord row, @Nullable ChildRecord known) {
        return known == null || known.startId() == row.startId() && known.pauseRevision() <= row.pauseRevision();
    }

    /** End a change that has been written, once it has taken effect. */
    private void awaitEffect(Change change, @Nullable ChildRecord row) {
        RegistryCommand.SetPaused written = Objects.requireNonNull(change.command);
        if (row == null || row.isRemoved() || row.startId() != written.startId()) {
            end(change, new ChildError.NotFound(change.key));
        }
        else if (change.pauses() && !Pauses.isRequested(row) && row.pauseRevision() > written.revision()) {
            end(change, new ChildError.Refused(change.key, "it was resumed before the pause had completed"));
        }
        else if (!change.pauses() || row.isPaused() && row.claims().isEmpty()) {
            if (!this.quorum.voting().isRequired()
                    || this.quorum.lease().isConfirmedSince(Objects.requireNonNull(change.writtenAt))) {
                end(change, (!change.pauses() && Pauses.isDeclared(row.spec())) ? new ChildError.Refused(change.key,
                        "it is still paused, because its spec declares it as paused. Any requested pause has ended. Change the spec, or have its source return it without a pause",
                        ChildError.Refused.Cause.DECLARED_PAUSE) : null);
            }
            else {
                this.unconfirmed.add(change.key);
            }
        }
    }

    /** Continue the changes that were waiting for a lease confirmation. */
    void leaseRenewed() {
        this.member.work().soon(this.unconfirmed);
        this.unconfirmed.clear();
    }

    void onNoResponse(RegistryCommand command) {
        changesOf(command.key()).forEach((change) -> change.inDoubt |= command.equals(change.command));
    }

    /** Fail the changes that the durable store has rejected. */
    void onRejected(ChildKey key, String reason) {
        changesOf(key).stream()
            .filter((change) -> change.writtenAt == null)
            .forEach((change) -> end(change, change.inDoubt ? new ChildError.TimedOut(key, "the registry map")
                    : new ChildError.NotStored(key, reason)));
    }

    private void expire(long number) {
        Pending request = this.pending.get(number);
        if (request != null) {
            List.copyOf(request.open.values())
                .forEach((change) -> end(change, new ChildError.TimedOut(change.key, awaited(change))));
        }
    }

    private String awaited(Change change) {
        ChildRecord row = this.view.get(change.key);
        return (change.writtenAt == null || !change.pauses() || row == null || row.claims().isEmpty())
                ? "the registry map"
                : String.join(", ", row.claims().stream().map((claim) -> claim.member().value()).toList());
    }

    private List<Change> changesOf(ChildKey key) {
        return List.copyOf(this.changes.getOrDefault(key, List.of()));
    }

    private void end(Change change, @Nullable ChildError error) {
        this.changes.computeIfPresent(change.key, (_, open) -> {
            open.remove(change);
            return open.isEmpty() ? null : open;
        });
        Pending request = change.request;
        request.open.remove(change.key);
        if (error != null) {
            request.errors.put(change.key, error);
        }
        if (request.open.isEmpty()) {
            this.pending.remove(request.call.request());
            complete(request);
        }
    }

    private void complete(Pending request) {
        List<ChildKey> done = request.call.keys().stream().filter((key) -> !request.errors.containsKey(key)).toList();
        this.member.outbox()
            .add(new Effect.CompleteUpdate(request.call.request(),
                    new UpdateResult(done, List.copyOf(request.errors.values()))));
    }

}
