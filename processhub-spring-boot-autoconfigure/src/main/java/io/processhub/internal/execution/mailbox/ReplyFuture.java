package io.processhub.internal.execution.mailbox;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

import org.jspecify.annotations.Nullable;

/**
 * The future of a call's reply. The thread that receives a reply must not complete the
 * future, because that deserializes the reply and runs the application's callbacks. A new
 * thread does so instead, unless the caller is blocked in {@link #join()} or
 * {@link #get()} and has registered no callbacks. The caller's own thread then completes
 * it, which saves a thread switch.
 */
final class ReplyFuture extends CompletableFuture<@Nullable Object> {

    /** Passes the completing task to the thread that began to wait most recently. */
    private volatile @Nullable CompletableFuture<Runnable> waiter;

    private volatile boolean observed;

    /**
     * Register the hub's own callback, which may run on the caller's thread. Must be
     * called at most once, before the caller receives this future.
     */
    void observe(Consumer<@Nullable Throwable> callback) {
        this.observed = true;
        whenComplete((_, failure) -> callback.accept(failure));
    }

    /** Run the task that completes this future on a waiting thread or on the executor. */
    void deliver(Runnable completion, Executor executor) {
        CompletableFuture<Runnable> blocked = this.waiter;
        if (blocked == null || getNumberOfDependents() > (this.observed ? 2 : 1) || !blocked.complete(completion)) {
            executor.execute(completion);
        }
    }

    @Override
    public @Nullable Object join() {
        if (!isDone()) {
            beginWaiting().join().run();
        }
        return super.join();
    }

    @Override
    public @Nullable Object get() throws InterruptedException, ExecutionException {
        if (!isDone()) {
            CompletableFuture<Runnable> task = beginWaiting();
            try {
                task.get();
            }
            finally {
                endWaiting(task);
            }
        }
        return super.get();
    }

    private CompletableFuture<Runnable> beginWaiting() {
        CompletableFuture<Runnable> task = new CompletableFuture<>();
        whenComplete((_, _) -> task.complete(ReplyFuture::doNothing));
        this.waiter = task;
        return task;
    }

    /** Run a task that has been passed to this thread, even if it was interrupted. */
    private static void endWaiting(CompletableFuture<Runnable> task) {
        task.complete(ReplyFuture::doNothing);
        task.join().run();
    }

    /** The task that only wakes a waiting thread. */
    private static void doNothing() {
    }

}
