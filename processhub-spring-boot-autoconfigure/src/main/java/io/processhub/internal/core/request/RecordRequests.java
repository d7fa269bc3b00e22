package io.processhub.internal.core.request;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the application's requests of one kind that change the records of children. It
 * owns their order, timeouts, doubts and confirmations. A subclass says which command to
 * send, and when that has taken effect.
 *
 * @param <C> the change of one child within one request
 */
public abstract class RecordRequests<C extends RecordRequests.Change> {

    private static final String MAP = "the registry map";

    final LocalMember member;

    final RegistryView view;

    final QuorumProtocol quorum;

    private final MapCalls calls;

    private final Map<Long, Pending<C>> pending = new HashMap<>();

    /** The open changes of each child, in the order in which they were requested. */
    private final Map<ChildKey, List<C>> changes = new LinkedHashMap<>();

    /** The children whose changes wait only for a lease confirmation. */
    private final Set<ChildKey> unconfirmed = new LinkedHashSet<>();

    RecordRequests(LocalMember member, Registry registry, QuorumProtocol quorum) {
        this.member = member;
        this.view = registry.view();
        this.calls = registry.calls();
        this.quorum = quorum;
    }

    abstract static class Change {

        final long request;

        final ChildKey key;

        /** When the registry map confirmed the command, or {@code null} until then. */
        @Nullable Instant writtenAt;

        /** When this member first saw the effect of the command. */
        @Nullable Instant effectiveAt;

        /** Whether an earlier command may have taken effect. */
        boolean inDoubt;

        boolean failed;

        Change(long request, ChildKey key) {
            this.request = request;
            this.key = key;
        }

        /** Return whether a command for this child is the one that this change needs. */
        abstract boolean isSentAs(RegistryCommand command);

    }

    /** A request whose changes have not all ended. */
    private static final class Pending<C> {

        private final List<C> all;

        private final Map<ChildKey, C> open = new TreeMap<>();

        private final List<ChildError> errors;

        Pending(List<C> all, List<ChildError> errors) {
            this.all = all;
            this.errors = new ArrayList<>(errors);
        }

    }

    /** Return the command for a change, or {@code null} after ending the change. */
    abstract @Nullable RegistryCommand command(C change, @Nullable ChildRecord row);

    /** Handle the map's response to a command of any kind. */
    public abstract void onResponse(RegistryCommand command, @Nullable ChildRecord row);

    /** End a change that has been written, once it has taken effect. */
    abstract void awaitEffect(C change, @Nullable ChildRecord row);

    /** Return the action that reports the result of a request. */
    abstract Effect completion(long request, List<C> done, List<ChildError> errors);

    /** Return the members that a written change waits for. */
    List<MemberId> awaited(C change) {
        return List.of();
    }

    /** Return why a change cannot be attempted now, or {@code null}. */
    @Nullable ChildError rejection(ChildKey key) {
        return this.quorum.status().isMissing() ? this.quorum.status().noQuorumError(key) : null;
    }

    final void begin(long request, List<C> all, List<ChildError> errors, Duration timeout) {
        Pending<C> begun = new Pending<>(all, errors);
        this.pending.put(request, begun);
        for (C change : all) {
            ChildError error = rejection(change.key);
            change.failed = error != null;
            if (error != null) {
                begun.errors.add(error);
                continue;
            }
            begun.open.put(change.key, change);
            this.changes.computeIfAbsent(change.key, (_) -> new ArrayList<>(1)).add(change);
            this.member.work().soon(change.key);
        }
        if (!completeIfDone(request, begun)) {
            this.member.later(timeout, () -> expire(request));
        }
    }

    /** Return how long the slowest of some children may take to end. */
    final Duration longestGrace(List<ChildKey> keys) {
        return keys.stream()
            .flatMap((key) -> Stream.ofNullable(this.view.get(key)))
            .map((row) -> row.spec().shutdown())
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    }

    /** Return the children that have open changes. */
    final Set<ChildKey> keys() {
        return this.changes.keySet();
    }

    final List<C> changesOf(ChildKey key) {
        return List.copyOf(this.changes.getOrDefault(key, List.of()));
    }

    /** Return the changes that wait for the response to a command. */
    final List<C> waitingFor(RegistryCommand command) {
        List<C> open = changesOf(command.key());
        return open.isEmpty() ? open
                : open.stream().filter((change) -> change.writtenAt == null && change.isSentAs(command)).toList();
    }

    /**
     * Advance the changes of a child.
     * @return whether a registry command was issued
     */
    final boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        List<C> open = changesOf(key);
        open.forEach(this::repeatIfQuorumWasLost);
        for (C change : open) {
            if (change.writtenAt != null) {
                awaitEffect(change, row);
                continue;
            }
            RegistryCommand command = command(change, row);
            if (command != null) {
                this.calls.add(command);
                return true;
            }
        }
        return false;
    }

    /**
     * Repeat a command that was executed before or during a loss of quorum. It may have
     * been written during a network partition, and discarded when the partition healed.
     */
    private void repeatIfQuorumWasLost(C change) {
        if (change.writtenAt != null && change.writtenAt.isBefore(this.quorum.lease().validSince())) {
            change.writtenAt = null;
            change.effectiveAt = null;
            change.inDoubt = true;
        }
    }

    /**
     * Return whether a quorum has confirmed this member's lease since a change took
     * effect. Otherwise, the other side of a partition could have taken the child over
     * without knowing of the change.
     */
    final boolean isConfirmed(C change) {
        if (!this.quorum.voting().isRequired()) {
            return true;
        }
        if (change.effectiveAt == null) {
            change.effectiveAt = this.member.now();
            this.quorum.lease().renewSoon();
        }
        else if (this.quorum.lease().isConfirmedSince(change.effectiveAt)) {
            return true;
        }
        this.unconfirmed.add(change.key);
        return false;
    }

    /** Continue the changes that were waiting for a lease confirmation. */
    public final void leaseRenewed() {
        this.member.work().soon(this.unconfirmed);
        this.unconfirmed.clear();
    }

    /** Record that the outcome of a command is unknown. */
    public final void onNoResponse(RegistryCommand command) {
        waitingFor(command).forEach((change) -> change.inDoubt = true);
    }

    /** Fail the changes whose command the durable store has rejected. */
    public final void onRejected(RegistryCommand command, String reason) {
        waitingFor(command).forEach((change) -> end(change, change.inDoubt ? new ChildError.TimedOut(change.key, MAP)
                : new ChildError.NotStored(change.key, reason)));
    }

    private void expire(long request) {
        Pending<C> late = this.pending.get(request);
        for (C change : (late != null) ? List.copyOf(late.open.values()) : List.<C>of()) {
            List<MemberId> awaited = (change.writtenAt != null) ? awaited(change) : List.of();
            end(change, new ChildError.TimedOut(change.key,
                    awaited.isEmpty() ? MAP : String.join(", ", awaited.stream().map(MemberId::value).toList())));
        }
    }

    /** End a change, which has succeeded unless there is an error. */
    final void end(C change, @Nullable ChildError error) {
        this.changes.computeIfPresent(change.key, (_, open) -> {
            open.remove(change);
            return open.isEmpty() ? null : open;
        });
        Pending<C> request = Objects.requireNonNull(this.pending.get(change.request));
        request.open.remove(change.key);
        change.failed = error != null;
        if (error != null) {
            request.errors.add(error);
        }
        completeIfDone(change.request, request);
    }

    private boolean completeIfDone(long number, Pending<C> request) {
        if (request.open.isEmpty()) {
            this.pending.remove(number);
            this.member.outbox()
                .add(completion(number, request.all.stream().filter((change) -> !change.failed).toList(),
                        request.errors));
        }
        return request.open.isEmpty();
    }

    static List<MemberId> holders(@Nullable ChildRecord row) {
        return (row != null) ? row.claims().stream().map(Claim::member).toList() : List.of();
    }

}
