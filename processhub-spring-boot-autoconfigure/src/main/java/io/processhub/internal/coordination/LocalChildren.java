package io.processhub.internal.coordination;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;
import org.jspecify.annotations.Nullable;

/** Children that have a thread on this member, wait for one, or are parked here. */
final class LocalChildren {

    private final LocalMember member;

    private final Consumer<ChildKey> runsAgain;

    private final Map<ChildKey, LocalChild> children = new LinkedHashMap<>();

    /** Those whose owners are to be asked for, because members have come or gone. */
    private final Set<ChildKey> mayMove = new HashSet<>();

    /** Those that were stopped here, and have not left since. */
    private final Set<ChildKey> stopped = new HashSet<>();

    /**
     * None yet.
     * @param runsAgain hears of each start of a child that was stopped here
     */
    LocalChildren(LocalMember member, Consumer<ChildKey> runsAgain) {
        this.member = member;
        this.runsAgain = runsAgain;
    }

    @Nullable LocalChild get(ChildKey key) {
        return this.children.get(key);
    }

    boolean has(ChildKey key) {
        return this.children.containsKey(key);
    }

    /** In the order in which they came. */
    Stream<LocalChild> all() {
        return this.children.values().stream();
    }

    int size() {
        return this.children.size();
    }

    /** Whether a child does not end although its time to do so is over. */
    boolean isStuck(ChildKey key) {
        LocalChild child = get(key);
        return child != null && child.isStuck();
    }

    /** Whether none has a thread. */
    boolean runNothing() {
        return all().noneMatch((child) -> child.phase().hasThread());
    }

    /** Takes in a child, and starts it unless it is held back. */
    void add(LocalChild child) {
        this.children.put(child.key(), child);
        if (child.phase() == ChildPhase.RUNNING) {
            start(child);
        }
    }

    void remove(ChildKey key) {
        this.children.remove(key);
        this.mayMove.remove(key);
    }

    void start(LocalChild child) {
        this.member.outbox().add(child.start());
        if (this.stopped.remove(child.key())) {
            this.runsAgain.accept(child.key());
        }
    }

    /** Stops a child for another reason than a move. */
    void stop(LocalChild child) {
        this.stopped.add(child.key());
        stopToMove(child);
    }

    /** Stop a child that has lost the right to run, without waiting for its I/O. */
    void abort(LocalChild child) {
        this.stopped.add(child.key());
        child.stopping();
        this.member.outbox().add(child.stop(false));
    }

    void stopToMove(LocalChild child) {
        child.stopping();
        this.member.outbox().add(child.stop(true));
    }

    /**
     * Has a child end, and hand over its state.
     * @param forced whether it is not asked for its consent
     */
    void freeze(LocalChild child, boolean forced) {
        child.freezing();
        this.member.outbox()
            .add(new Effect.FreezeChild(child.key(), child.startEpoch(), child.incarnation(), true, forced));
    }

    /** A child that was stopped here has left: if it comes back, that is a move. */
    void forgetStop(ChildKey key) {
        this.stopped.remove(key);
    }

    /** Stops each one that has a thread. */
    void stopAll() {
        all().filter((child) -> child.phase().hasThread())
            .forEach((child) -> this.member.outbox().add(child.stop(false)));
    }

    /** Has each one looked at soon. */
    void lookAtAll() {
        this.member.work().soon(this.children.keySet());
    }

    /** Has the owners of a child asked for at the next look, which is soon. */
    void reconsider(ChildKey key) {
        if (has(key)) {
            doubtPlace(key);
            this.member.work().soon(key);
        }
    }

    /** Has the owners of a child asked for at the next look. */
    void doubtPlace(ChildKey key) {
        this.mayMove.add(key);
    }

    /** The same for all. */
    void doubtAllPlaces() {
        this.mayMove.addAll(this.children.keySet());
    }

    /** A child belongs here. */
    void confirmPlace(ChildKey key) {
        this.mayMove.remove(key);
    }

    /** Whether it is not known yet that a child belongs here. */
    boolean mayMove(ChildKey key) {
        return this.mayMove.contains(key);
    }

    boolean mayAnyMove() {
        return !this.mayMove.isEmpty();
    }

}
