package io.processhub.internal.execution.mailbox;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

import io.processhub.internal.execution.mailbox.Callback.Phase;

/**
 * The callbacks of one instance whose results are incomplete, in their order. It limits
 * how many of them a client can queue, and accepts no more once the child has closed its
 * client. Thread-safe.
 */
final class OpenCallbacks {

    /**
     * The hub cannot measure the arguments, so it limits their number. A stop must also
     * be able to execute that many within its grace period.
     */
    private static final int MAX_IN_MAILBOX = 16;

    private static final long POLL_MILLIS = 50;

    private final Set<Callback> open = LinkedHashSet.newLinkedHashSet(1);

    private int inMailbox;

    private long begun;

    private boolean sealed;

    synchronized void add(Callback callback) {
        this.open.add(callback);
    }

    /**
     * Accept a callback if that needs no wait.
     * @return {@code false} if it needs room, or if no callback is accepted anymore
     */
    synchronized boolean tryAccept(Callback callback) {
        boolean accepted = !this.sealed && !lacksRoom(callback);
        if (accepted) {
            callback.setPhase(Phase.QUEUED);
            this.inMailbox++;
        }
        return accepted;
    }

    /**
     * Wait for room, and return whether the callback is accepted. An interrupt does not
     * end the wait, because a rejection would fail the instance.
     */
    synchronized boolean accept(Callback callback) {
        boolean interrupted = false;
        while (!this.sealed && lacksRoom(callback)) {
            try {
                wait();
            }
            catch (InterruptedException ex) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return tryAccept(callback);
    }

    /** Any other client waits for the result, and so queues one callback per thread. */
    private boolean lacksRoom(Callback callback) {
        return this.inMailbox >= MAX_IN_MAILBOX && callback.returnsStage() && !callback.isFromChild();
    }

    synchronized void begin(Callback callback) {
        this.begun++;
        if (callback.phase() == Phase.QUEUED) {
            callback.setPhase(Phase.RUNNING);
        }
    }

    synchronized void leaveMailbox(Callback callback) {
        if (callback.phase() == Phase.QUEUED || callback.phase() == Phase.RUNNING) {
            callback.setPhase(Phase.RETURNED);
            this.inMailbox--;
            notifyAll();
        }
    }

    synchronized void remove(Callback callback) {
        leaveMailbox(callback);
        this.open.remove(callback);
        notifyAll();
    }

    /** Return a number that changes whenever a callback begins. */
    synchronized long begun() {
        return this.begun;
    }

    synchronized List<Callback> list() {
        return List.copyOf(this.open);
    }

    synchronized boolean isEmpty() {
        return this.open.isEmpty();
    }

    /** Set whether further callbacks are rejected, including those that wait for room. */
    synchronized void setSealed(boolean sealed) {
        this.sealed = sealed;
        notifyAll();
    }

    synchronized boolean isSealed() {
        return this.sealed;
    }

    /** Wait until no callback is open, or until a condition no longer holds. */
    synchronized void awaitEmpty(BooleanSupplier mayWait) throws InterruptedException {
        while (!this.open.isEmpty() && mayWait.getAsBoolean()) {
            wait(POLL_MILLIS);
        }
    }

}
