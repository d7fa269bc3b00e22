package io.processhub.internal.core.local;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import org.jspecify.annotations.Nullable;

/** The children that are running, waiting to run, or parked on this member. */
public final class LocalChildren {

    private final LocalMember member;

    private final Consumer<ChildKey> runsAgain;

    private final Map<ChildKey, LocalChild> children = new LinkedHashMap<>();

    /**
     * The children that may belong on another member and must be checked, usually after a
     * membership change.
     */
    private final Set<ChildKey> mayMove = new HashSet<>();

    /** Children that were stopped on this member and have not left it since. */
    private final Set<ChildKey> stopped = new HashSet<>();

    /**
     * Create an empty instance.
     * @param runsAgain called whenever a child that was stopped on this member starts
     * again
     */
    public LocalChildren(LocalMember member, Consumer<ChildKey> runsAgain) {
        this.member = member;
        this.runsAgain = runsAgain;
    }

    public @Nullable LocalChild get(ChildKey key) {
        return this.children.get(key);
    }

    /** Return a child only if the given incarnation is its current one. */
    public @Nullable LocalChild find(ChildKey key, long epoch, int incarnation) {
        LocalChild child = get(key);
        return (child != null && child.startEpoch() == epoch && child.incarnation() == incarnation) ? child : null;
    }

    public boolean has(ChildKey key) {
        return this.children.containsKey(key);
    }

    /** Return all children in the order in which they were added. */
    public Stream<LocalChild> all() {
        return this.children.values().stream();
    }

    public int size() {
        return this.children.size();
    }

    /** Return whether a child has not ended within its grace period. */
    public boolean isStuck(ChildKey key) {
        LocalChild child = get(key);
        return child != null && child.run().isStuck();
    }

    /** Return whether no child has a thread. */
    public boolean noneHasThread() {
        return all().noneMatch((child) -> child.phase().hasThread());
    }

    /** Add a child, and start it unless it is queued or held back. */
    public void add(LocalChild child) {
        this.children.put(child.key(), child);
        if (child.phase() == ChildPhase.RUNNING) {
            start(child);
        }
    }

    public void remove(ChildKey key) {
        this.children.remove(key);
        this.mayMove.remove(key);
    }

    /**
     * Record that a child's claim is being transferred, if the child is on this member.
     */
    public void offer(ChildKey key) {
        LocalChild child = get(key);
        if (child != null) {
            child.offer();
        }
    }

    public void start(LocalChild child) {
        this.member.outbox().add(child.start());
        if (this.stopped.remove(child.key())) {
            this.runsAgain.accept(child.key());
        }
    }

    /** Stop a child for a reason other than a migration. */
    public void stop(LocalChild child) {
        this.stopped.add(child.key());
        stopToMove(child);
    }

    /** Stop a child that has lost the right to run, without waiting for its I/O. */
    public void abort(LocalChild child) {
        this.stopped.add(child.key());
        child.run().stopping();
        this.member.outbox().add(child.stop(false));
    }

    public void stopToMove(LocalChild child) {
        child.run().stopping();
        this.member.outbox().add(child.stop(true));
    }

    /**
     * Ask a child to stop and hand over its state.
     * @param forced {@code true} if the child must not defer the request
     */
    public void freeze(LocalChild child, boolean forced) {
        child.run().freezing();
        this.member.outbox().add(new Effect.FreezeChild(child.key(), child.startEpoch(), child.incarnation(), forced));
    }

    /**
     * Record that a stopped child has left this member. If it returns, that is logged as
     * a migration rather than as a restart.
     */
    public void clearStopped(ChildKey key) {
        this.stopped.remove(key);
    }

    public void stopAll() {
        all().filter((child) -> child.phase().hasThread())
            .forEach((child) -> this.member.outbox().add(child.stop(false)));
    }

    public List<ChildKey> keys() {
        return new ArrayList<>(this.children.keySet());
    }

    /**
     * Queue a child for reconciliation, and check then whether it belongs on another
     * member.
     */
    public void reconsider(ChildKey key) {
        if (has(key)) {
            invalidatePlacement(key);
            this.member.work().soon(key);
        }
    }

    /** Let a borrowed child leave without the failures that it has had here. */
    public void endLoan(ChildKey key) {
        LocalChild child = get(key);
        if (child != null) {
            child.clearFailures();
            reconsider(key);
        }
    }

    /** Check at a child's next reconciliation whether it belongs on another member. */
    public void invalidatePlacement(ChildKey key) {
        this.mayMove.add(key);
    }

    /** Record that a child belongs on this member. */
    public void confirmPlacement(ChildKey key) {
        this.mayMove.remove(key);
    }

    /** Return whether it still has to be checked if a child belongs on this member. */
    public boolean mayMove(ChildKey key) {
        return this.mayMove.contains(key);
    }

    public boolean mayAnyMove() {
        return !this.mayMove.isEmpty();
    }

}
