package io.processhub.internal.storage.store;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.ChildKey;

/**
 * Lets the requests of concurrent threads share a round trip. A request is never added to
 * a batch that has begun. Thread-safe.
 *
 * @param <Q> the type of the requests
 * @param <R> the type of the result of a whole batch
 */
public final class SharedRequests<Q, R> {

    private final AtomicLong numbers = new AtomicLong();

    private final StateQueue<Numbered<Q>, R> queue;

    private record Numbered<Q>(ChildKey key, Q request, int size) implements StateQueue.Command {
    }

    public SharedRequests(Function<List<Q>, R> store) {
        this.queue = StateQueue.blocking((batch) -> {
            R result = store.apply(batch.stream().map(Numbered::request).toList());
            return batch.stream().collect(Collectors.toMap(Numbered::key, (_) -> result));
        });
    }

    /** Wait for the batch that includes a request of about the given number of bytes. */
    public R execute(Q request, int size) {
        try {
            return Objects.requireNonNull(this.queue
                .send(new Numbered<>(ChildKey.of(Long.toString(this.numbers.incrementAndGet())), request, size))
                .join());
        }
        catch (CompletionException ex) {
            throw (ex.getCause() instanceof RuntimeException failure) ? failure : ex;
        }
    }

}
