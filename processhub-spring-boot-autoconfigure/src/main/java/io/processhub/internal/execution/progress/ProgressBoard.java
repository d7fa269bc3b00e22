package io.processhub.internal.execution.progress;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.Json;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The running work of one member that has published its progress. Thread-safe. */
public final class ProgressBoard {

    private static final Logger log = EscapingLogger.of(ProgressBoard.class);

    private final LogThrottle warnings = new LogThrottle(log);

    private final String prefix = UUID.randomUUID() + "-";

    private final AtomicLong numbers = new AtomicLong();

    private final Map<ChildKey, Set<WorkHandle>> running = new ConcurrentHashMap<>();

    private final ValueJson json;

    private volatile Consumer<WorkHandle> listener = (_) -> {
    };

    public ProgressBoard(ValueJson json) {
        this.json = json;
    }

    /** Set the listener for each value and end. It holds the work's lock. */
    public void onChange(Consumer<WorkHandle> changed) {
        this.listener = changed;
    }

    public List<WorkHandle> runningOf(ChildKey key) {
        return List.copyOf(this.running.getOrDefault(key, Set.of()));
    }

    /** Add work, and return its number. */
    long add(WorkHandle work) {
        this.running.compute(work.key(), (_, known) -> {
            Set<WorkHandle> all = (known != null) ? known : ConcurrentHashMap.newKeySet(1);
            all.add(work);
            return all;
        });
        return this.numbers.incrementAndGet();
    }

    void remove(WorkHandle work) {
        this.running.computeIfPresent(work.key(), (_, all) -> (all.remove(work) && all.isEmpty()) ? null : all);
    }

    void changed(WorkHandle work) {
        this.listener.accept(work);
    }

    String idOf(long number) {
        return this.prefix + number;
    }

    /** Serialize a value now if it could change, and otherwise when it is needed. */
    Supplier<Optional<Json>> capture(ChildKey key, @Nullable Object given) {
        if (given == null) {
            return () -> Optional.of(Json.NULL);
        }
        Object value = (given instanceof StringBuilder || given instanceof StringBuffer) ? given.toString() : given;
        if (ValueJson.PLAIN.areShared(value)) {
            return () -> write(key, value);
        }
        Optional<Json> written = write(key, value);
        return () -> written;
    }

    private Optional<Json> write(ChildKey key, Object value) {
        try {
            return Optional.of(new Json(this.json.sendable(this.json.writeReply(value, Object.class))));
        }
        catch (RuntimeException ex) {
            this.warnings.warn(value.getClass(),
                    "Failed to serialize the progress of child {}; its watchers receive no value: {}", key,
                    FailureText.withRoot(ex));
            return Optional.empty();
        }
    }

}
