package io.processhub.internal.state;

import java.time.Duration;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.runtime.Scheduler;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.time.Time;
import org.slf4j.Logger;

/**
 * Passes the state of a duplicate instance to the surviving one, unless the other side of
 * the partition has deleted or stopped the child. The registry can be merged before the
 * states that show this, so an offer waits for the end of the merge.
 *
 * @param merging whether any node may still be merging its maps
 * @param survivor sends a state to the child's surviving instance
 */
public record StateOffers(BooleanSupplier merging, BiConsumer<ChildKey, byte[]> survivor) {

    /** The offers of a child that has no duplicates. */
    public static final StateOffers NONE = new StateOffers(() -> false, (_, _) -> {
    });

    private static final Logger log = EscapingLogger.of(StateOffers.class);

    private static final Duration RECHECK = Duration.ofMillis(100);

    /** A node without ProcessHub cannot be distinguished from one that is merging. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(30);

    /**
     * Offer a state now, or in the background after the merge.
     * @param ended reads from the store whether the state's history has ended
     */
    public void offer(ChildKey key, byte[] state, BooleanSupplier ended) {
        offer(key, state, ended, Time.after(MAX_WAIT));
    }

    private void offer(ChildKey key, byte[] state, BooleanSupplier ended, long deadline) {
        try {
            if (this.merging.getAsBoolean() && !Time.hasPassed(deadline)) {
                Scheduler.SHARED.delaying(RECHECK, Threads.virtual("processhub-merge"))
                    .execute(() -> offer(key, state, ended, deadline));
            }
            else if (!ended.getAsBoolean()) {
                this.survivor.accept(key, state);
            }
        }
        catch (RuntimeException ex) {
            log.warn("Failed to pass on the state of the duplicate instance of child {}; its state is lost: {}", key,
                    FailureText.of(ex));
        }
    }

}
