package io.processhub.internal.support.thread;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Runs a task for a key on its own thread, at most once at a time. Requests that arrive
 * during a run cause one more run. Thread-safe; never blocks.
 */
public final class CoalescingTasks<K> {

    /** Whether each running task has been requested again. */
    private final Map<K, Boolean> running = new ConcurrentHashMap<>();

    private final Threads threads;

    private final Consumer<K> task;

    private final BiConsumer<K, Throwable> failures;

    public CoalescingTasks(String name, Consumer<K> task, BiConsumer<K, Throwable> failures) {
        this.threads = Threads.virtual(name);
        this.task = task;
        this.failures = failures;
    }

    public void request(K key) {
        if (!this.running.merge(key, false, (_, _) -> true)) {
            this.threads.start(() -> run(key));
        }
    }

    private void run(K key) {
        do {
            try {
                this.task.accept(key);
            }
            catch (RuntimeException | Error ex) {
                this.failures.accept(key, ex);
            }
        }
        while (this.running.computeIfPresent(key, (_, again) -> again ? Boolean.FALSE : null) != null);
    }

    public int size() {
        return this.running.size();
    }

}
