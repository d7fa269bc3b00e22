package io.processhub.internal.coordination;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.StartResult;
import io.processhub.internal.protocol.CoordinatorInput;
import org.jspecify.annotations.Nullable;

/** A start that has no answer yet, and what is known of its children. */
final class PendingStart {

    private final CoordinatorInput.Start call;

    /** Children of which something is yet to be heard. */
    private final Map<ChildKey, ChildSpec> open = new LinkedHashMap<>();

    /** Members that are to have a replica, the one that was asked first. */
    private final Map<ChildKey, List<Member>> owners = new HashMap<>();

    private final Map<ChildKey, List<Claim>> started = new HashMap<>();

    private final List<ChildError> errors;

    PendingStart(CoordinatorInput.Start call) {
        this.call = call;
        this.errors = new ArrayList<>(call.errors());
        call.specs().forEach((spec) -> this.open.put(spec.key(), spec));
    }

    CoordinatorInput.Start call() {
        return this.call;
    }

    boolean isOver() {
        return this.open.isEmpty();
    }

    /** Children that were not started yet. */
    List<ChildSpec> unanswered() {
        return this.open.values().stream().filter((spec) -> !this.started.containsKey(spec.key())).toList();
    }

    /** Children that were started, and have yet to get some of their replicas. */
    List<ChildSpec> growing() {
        return this.open.values().stream().filter((spec) -> this.started.containsKey(spec.key())).toList();
    }

    /** Sets who owns a child; the first one is asked to start it. */
    void ask(ChildKey key, List<Member> owners) {
        this.owners.put(key, owners);
    }

    /** Who was asked to start a child, null if nobody was. */
    @Nullable Member asked(ChildKey key) {
        return this.owners.containsKey(key) ? this.owners.get(key).getFirst() : null;
    }

    /**
     * Members have come or gone: a child that was started waits for no more replicas than
     * before.
     */
    void expect(ChildKey key, List<Member> owners) {
        this.owners.computeIfPresent(key, (child, before) -> owners.subList(0, Math.min(owners.size(), before.size())));
    }

    /** Spec of a child that was not started yet, null if it was. */
    @Nullable ChildSpec awaited(ChildKey key) {
        return this.started.containsKey(key) ? null : this.open.get(key);
    }

    /** Takes note of the replicas of a child; answers whether others are to come. */
    boolean lacksReplicas(ChildKey key, List<Claim> claims) {
        if (!claims.isEmpty()) {
            this.started.put(key, claims);
        }
        return claims.size() < this.owners.getOrDefault(key, List.of()).size();
    }

    /** Nothing more is to be heard of a child. */
    void close(ChildKey key) {
        this.open.remove(key);
    }

    /** A child was not started. */
    void fail(ChildError error) {
        if (awaited(error.key()) != null) {
            this.open.remove(error.key());
            this.errors.add(error);
        }
    }

    /** The time of the call is over: names who is still waited for. */
    void expire() {
        for (ChildKey key : this.open.keySet()) {
            List<MemberId> here = this.started.getOrDefault(key, List.of()).stream().map(Claim::member).toList();
            List<String> missing = this.owners.getOrDefault(key, List.of())
                .stream()
                .map(Member::id)
                .filter((id) -> !here.contains(id))
                .limit(here.isEmpty() ? 1 : Integer.MAX_VALUE)
                .map(MemberId::value)
                .toList();
            this.errors
                .add(new ChildError.TimedOut(key, missing.isEmpty() ? "any member" : String.join(", ", missing)));
        }
        this.open.clear();
    }

    /** Children that were answered as failed, though their start may still happen. */
    List<ChildKey> doubtful() {
        return this.errors.stream()
            .filter((error) -> error instanceof ChildError.TimedOut || error instanceof ChildError.NoQuorum)
            .map(ChildError::key)
            .filter((key) -> !this.started.containsKey(key))
            .toList();
    }

    /**
     * Nobody has said yet that a child runs, but for the member that was asked to wait
     * for that.
     */
    private Claim told(Claim claim, List<Claim> claims) {
        boolean known = this.call.awaitBuilt() && claim == claims.getFirst();
        return (known || claim.state() != Claim.State.RUNNING) ? claim
                : claim.with(Claim.State.STARTING, claim.incarnation(), claim.error());
    }

    StartResult result() {
        Map<ChildKey, List<Claim>> inOrder = new LinkedHashMap<>();
        for (ChildSpec spec : this.call.specs()) {
            List<Claim> claims = this.started.get(spec.key());
            if (claims != null) {
                inOrder.put(spec.key(), claims.stream().map((claim) -> told(claim, claims)).toList());
            }
        }
        return new StartResult(inOrder, this.errors, false);
    }

}
