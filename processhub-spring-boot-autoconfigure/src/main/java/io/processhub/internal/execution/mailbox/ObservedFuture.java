package io.processhub.internal.execution.mailbox;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import org.jspecify.annotations.Nullable;

/**
 * A future that detects when a child's thread blocks on it or on a future derived from
 * it. Deadlock detection starts only then, because a call that no thread waits for cannot
 * deadlock, even if a child calls itself.
 */
final class ObservedFuture<T extends @Nullable Object> extends CompletableFuture<T> {

    private final Observer observer;

    ObservedFuture(Observer observer) {
        this.observer = observer;
    }

    @FunctionalInterface
    interface Observer {

        /**
         * Called before a thread blocks.
         * @throws CompletionException if the wait could never end
         */
        void blocking(ChildIdentity thread, boolean interruptible);

    }

    @Override
    public <U extends @Nullable Object> CompletableFuture<U> newIncompleteFuture() {
        return new ObservedFuture<>(this.observer);
    }

    @Override
    public T join() {
        ChildIdentity thread = begin(false);
        try {
            return super.join();
        }
        finally {
            end(thread);
        }
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        ChildIdentity thread = beginInterruptibly();
        try {
            return super.get();
        }
        finally {
            end(thread);
        }
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        ChildIdentity thread = beginInterruptibly();
        try {
            return super.get(timeout, unit);
        }
        finally {
            end(thread);
        }
    }

    private @Nullable ChildIdentity beginInterruptibly() throws ExecutionException {
        try {
            return begin(true);
        }
        catch (CompletionException ex) {
            throw new ExecutionException(ex.getCause());
        }
    }

    private @Nullable ChildIdentity begin(boolean interruptible) {
        ChildIdentity thread = isDone() ? null : ChildIdentity.current();
        if (thread != null) {
            this.observer.blocking(thread, interruptible);
        }
        return thread;
    }

    private static void end(@Nullable ChildIdentity thread) {
        if (thread != null) {
            thread.endWaiting();
        }
    }

}
