package io.processhub.internal.execution.mailbox;

import org.jspecify.annotations.Nullable;

/** Whether the message of an attempt has been withdrawn meanwhile. Thread-safe. */
public final class Cancellation {

    private volatile boolean canceled;

    private boolean interrupts;

    private @Nullable Runnable interrupter;

    public boolean isCanceled() {
        return this.canceled;
    }

    public synchronized boolean isInterrupted() {
        return this.interrupts;
    }

    public synchronized void cancel(boolean interrupt) {
        this.canceled = true;
        this.interrupts |= interrupt;
        if (interrupt && this.interrupter != null) {
            this.interrupter.run();
        }
    }

    /** Set how to interrupt the method, and apply an earlier request. */
    synchronized void interruptWith(Runnable action) {
        this.interrupter = action;
        if (this.interrupts) {
            action.run();
        }
    }

}
