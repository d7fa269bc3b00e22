package io.processhub.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** The ways in which code can wait beyond its interrupt, and then continue. */
public enum Outlasting {

    JOIN, LOCK, MONITOR, COMPUTE, RESTORE_FLAG, CLEAR_FLAG;

    /** Return once the current thread has been interrupted. */
    @SuppressWarnings("ThreadPriorityCheck")
    public void awaitInterrupt() {
        Thread thread = Thread.currentThread();
        switch (this) {
            case JOIN -> {
                // Like a lock, this hides the interrupt until the wait has ended.
                while (!thread.isInterrupted()) {
                    shortWait().join();
                }
            }
            case LOCK -> {
                Semaphore permits = new Semaphore(0);
                while (!thread.isInterrupted()) {
                    var _ = shortWait().thenRun(permits::release);
                    permits.acquireUninterruptibly();
                }
            }
            case MONITOR -> awaitMonitor(thread);
            case COMPUTE -> {
                while (!thread.isInterrupted()) {
                    Thread.yield();
                }
            }
            case RESTORE_FLAG, CLEAR_FLAG -> {
                try {
                    Thread.sleep(Long.MAX_VALUE);
                }
                catch (InterruptedException ex) {
                    if (this == RESTORE_FLAG) {
                        thread.interrupt();
                    }
                }
            }
        }
    }

    private static void awaitMonitor(Thread thread) {
        CompletableFuture<Boolean> held = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            synchronized (held) {
                held.complete(true);
                while (!thread.isInterrupted()) {
                    shortWait().join();
                }
            }
        });
        held.join();
        synchronized (held) {
            held.join();
        }
    }

    private static CompletableFuture<Boolean> shortWait() {
        return new CompletableFuture<Boolean>().completeOnTimeout(true, 100, TimeUnit.MILLISECONDS);
    }

}
