package io.processhub.internal.execution.monitor;

import java.time.Duration;
import java.util.List;

import io.processhub.internal.Values;
import io.processhub.internal.support.background.ConnectionPressure;

/**
 * Settings that control how a hub runs the code of its children.
 *
 * @param maxQueuedBytes the maximum total size of the calls queued on this member
 * @param maxQueuedBytesPerChild the maximum total size of the calls queued for one child
 * @param blockedAfter how long a call or callback may run before it is reported
 * @param onBlocked the action to take when a call is reported
 * @param propagateAuthentication whether calls carry the caller's name and authorities
 * @param addCarriers whether carriers may be added to the JVM's virtual thread scheduler
 * @param threadInitializer runs on each thread before it executes a child's code
 * @param connections whether background work should leave more database connections to
 * calls
 */
public record ExecutionSettings(long maxQueuedBytes, long maxQueuedBytesPerChild, Duration blockedAfter,
        OnBlocked onBlocked, boolean propagateAuthentication, boolean addCarriers, Runnable threadInitializer,
        ConnectionPressure connections) {

    /** The default for {@link #maxQueuedBytes}: an eighth of the maximum heap. */
    public static final long HEAP_SHARE = Runtime.getRuntime().maxMemory() / 8;

    public static final ExecutionSettings DEFAULT = new ExecutionSettings(HEAP_SHARE, HEAP_SHARE / 4,
            Duration.ofSeconds(10), OnBlocked.REPORT, false, true, () -> {
            }, () -> false);

    /** What happens to a call that runs for too long. */
    public enum OnBlocked {

        /** Report the call and let it continue. */
        REPORT,

        /** Report the call and interrupt its thread. */
        INTERRUPT,

        /** Report the call, interrupt its thread and restart the child. */
        RESTART

    }

    public ExecutionSettings {
        Values.check(maxQueuedBytes > 0, "max-queued-size", maxQueuedBytes + "B", "more than 0");
        Values.check(maxQueuedBytesPerChild > 0, "max-queued-size-per-child", maxQueuedBytesPerChild + "B",
                "more than 0");
        Values.check(blockedAfter.toMillis() > 0, "blocked-after", blockedAfter, "more than 0");
    }

    public ExecutionSettings observing(List<ConnectionPressure> pools) {
        return new ExecutionSettings(this.maxQueuedBytes, this.maxQueuedBytesPerChild, this.blockedAfter,
                this.onBlocked, this.propagateAuthentication, this.addCarriers, this.threadInitializer,
                ConnectionPressure.of(pools));
    }

}
