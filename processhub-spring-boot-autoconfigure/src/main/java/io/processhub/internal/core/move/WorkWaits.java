package io.processhub.internal.core.move;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.local.ChildPhase;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.migration.MoveQueue;

/**
 * Makes each move wait until the child has finished its running work. The child stays in
 * the running phase meanwhile, so a stop or a lost lease ends it as promptly as any
 * other.
 * <p>
 * A draining member waits without a limit here, because its children report the end of
 * their work when the timeout of the drain or shutdown expires.
 */
final class WorkWaits {

    /** The maximum time for which running work delays the next move. */
    private static final Duration SLOW_THRESHOLD = Duration.ofMillis(500);

    private final LocalMember member;

    private final LocalChildren children;

    private final StrategyCalls strategies;

    private final MoveQueue moves;

    private final Map<ChildKey, Wait> waits = new HashMap<>();

    private Instant nextCheck = Instant.MIN;

    /** The instance whose work a move waits for, and the next step of that move. */
    private record Wait(MoveQueue.Move move, long epoch, int incarnation, Runnable next) {
    }

    WorkWaits(LocalMember member, LocalChildren children, StrategyCalls strategies, MoveQueue moves) {
        this.member = member;
        this.children = children;
        this.strategies = strategies;
        this.moves = moves;
    }

    /** Take the next step of a move once the child has no running work. */
    void await(LocalChild child, MoveQueue.Move move, Runnable next) {
        releaseCanceled();
        move.finish(this.member.now());
        this.waits.put(child.key(), new Wait(move, child.startEpoch(), child.incarnation(), next));
        this.member.outbox().add(new Effect.AwaitWork(child.key(), child.startEpoch(), child.incarnation()));
    }

    void onWorkEnded(CoordinatorInput.WorkEnded ended) {
        Wait wait = this.waits.get(ended.key());
        if (wait != null && wait.epoch() == ended.epoch() && wait.incarnation() == ended.incarnation()) {
            proceed(ended.key(), wait);
        }
    }

    private boolean isPending(ChildKey key, Wait wait) {
        LocalChild child = this.children.find(key, wait.epoch(), wait.incarnation());
        return this.moves.find(key) == wait.move() && child != null && child.phase() == ChildPhase.RUNNING;
    }

    private void proceed(ChildKey key, Wait wait) {
        if (isPending(key, wait)) {
            this.waits.remove(key);
            this.moves.resume(key);
            wait.next().run();
        }
        else {
            cancelIfOutdated(key);
            this.children.reconsider(key);
        }
    }

    /** Cancel a move that waits for an instance which is ending or has been replaced. */
    void cancelIfOutdated(ChildKey key) {
        Wait wait = this.waits.get(key);
        if (wait != null && !isPending(key, wait) && this.moves.find(key) == wait.move()) {
            this.moves.cancel(key);
        }
    }

    /** Suspend the moves whose children are slow to finish. */
    void round() {
        releaseCanceled();
        Instant before = this.member.now().minus(SLOW_THRESHOLD);
        this.moves.moving((_, move) -> move.isFinishingSince(before)).forEach(this::suspend);
    }

    /** Trigger the round that finds the slow children among those that are finishing. */
    void scheduleRound() {
        if (!this.member.now().isBefore(this.nextCheck)
                && !this.moves.moving((_, move) -> move.stage() == MoveQueue.Stage.FINISHING).isEmpty()) {
            this.nextCheck = this.member.now().plus(SLOW_THRESHOLD);
            this.member.wakeAfter(SLOW_THRESHOLD);
        }
    }

    private void releaseCanceled() {
        for (ChildKey key : this.moves.takeReleased()) {
            this.waits.remove(key);
            LocalChild child = this.children.get(key);
            if (child != null && child.phase().hasThread()) {
                this.member.outbox().add(new Effect.ResumeWork(key, child.startEpoch(), child.incarnation(), true));
            }
        }
    }

    private void suspend(ChildKey key) {
        Wait wait = Objects.requireNonNull(this.waits.get(key));
        this.moves.suspend(key);
        this.member.publishEvent(new ProcessHubEvent.MigrationDeferred(key, "it is finishing its running work"));
        Instant end = this.moves.defer(key, this.member.now()).plus(this.strategies.maxDeferTime());
        this.member.later(Duration.between(this.member.now(), end), () -> {
            if (this.waits.get(key) == wait && !this.member.isDraining()) {
                proceed(key, wait);
            }
        });
    }

}
