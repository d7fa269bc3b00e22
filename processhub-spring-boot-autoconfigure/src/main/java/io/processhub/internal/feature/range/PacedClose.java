package io.processhub.internal.feature.range;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntSupplier;

import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.background.WorkKind;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Lets a large range serve its entities until the member has time to end them. If all
 * ranges of a leaving member closed at once, every call would wait for all its entities.
 * Thread-safe.
 */
final class PacedClose {

    static final Size MIN_ENTITIES = Size.of("PacedClose.MIN_ENTITIES", 32);

    private static final WorkKind CLOSE = WorkKind.of("range-close", 4, 64);

    private static final long PROGRESS_INTERVAL = Duration.ofMillis(10).toNanos();

    /** The first entity ends only after a round trip through the coordinator. */
    private static final int INTERVALS_TO_BEGIN = 10;

    private final BackgroundWork background;

    private final IntSupplier entities;

    private @Nullable Runnable waiting;

    private boolean moving;

    PacedClose(BackgroundWork background, IntSupplier entities) {
        this.background = background;
        this.entities = entities;
    }

    /** Run an action of the coordinator, which must not block, after all earlier ones. */
    synchronized void execute(Effect effect, Runnable action) {
        flush();
        // A move waits before it holds back calls, and only then.
        boolean orderly = effect instanceof Effect.AwaitWork || !this.moving
                && (effect instanceof Effect.FreezeChild || effect instanceof Effect.StopChild stop && stop.orderly());
        this.moving = effect instanceof Effect.AwaitWork || this.moving && !(effect instanceof Effect.ResumeWork);
        if (orderly && this.entities.getAsInt() >= MIN_ENTITIES.get()) {
            this.waiting = action;
            this.background.execute(CLOSE, "", (_) -> close());
        }
        else {
            action.run();
        }
    }

    synchronized boolean isWaiting() {
        return this.waiting != null;
    }

    /** Run the waiting action now. */
    synchronized void flush() {
        Runnable action = this.waiting;
        this.waiting = null;
        Optional.ofNullable(action).ifPresent(Runnable::run);
    }

    /** An entity that is slow to end does not delay the next range. */
    private void close() {
        int before = Integer.MAX_VALUE;
        int initial = this.entities.getAsInt();
        flush();
        for (int i = 0; i < INTERVALS_TO_BEGIN && this.entities.getAsInt() >= initial; i++) {
            LockSupport.parkNanos(PROGRESS_INTERVAL);
        }
        for (int left = this.entities.getAsInt(); left > 0 && left < before; left = this.entities.getAsInt()) {
            before = left;
            LockSupport.parkNanos(PROGRESS_INTERVAL);
        }
    }

}
