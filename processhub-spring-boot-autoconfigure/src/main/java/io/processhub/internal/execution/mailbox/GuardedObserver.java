package io.processhub.internal.execution.mailbox;

import java.util.Map;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A {@link ChildObserver} decorator that logs and suppresses the delegate's exceptions.
 */
public final class GuardedObserver implements ChildObserver {

    private static final Logger log = EscapingLogger.of(GuardedObserver.class);

    private final ChildObserver observer;

    public GuardedObserver(ChildObserver observer) {
        this.observer = observer;
    }

    @Override
    public @Nullable EndCallback begin(String hubId, LifecycleStep step, ChildSpec spec) {
        return guarded(spec.key(), invokeSafely(spec.key(), () -> this.observer.begin(hubId, step, spec)));
    }

    @Override
    public @Nullable ObservedCall send(String hubId, ChildKey key, String method) {
        ObservedCall sending = invokeSafely(key, () -> this.observer.send(hubId, key, method));
        return (sending == null) ? null
                : new ObservedCall(sending.context(), (failure) -> end(key, sending.ending(), failure));
    }

    @Override
    public @Nullable EndCallback handle(String hubId, ChildSpec spec, String method, Map<String, String> context) {
        return guarded(spec.key(), invokeSafely(spec.key(), () -> this.observer.handle(hubId, spec, method, context)));
    }

    private static @Nullable EndCallback guarded(ChildKey key, @Nullable EndCallback ending) {
        return (ending == null) ? null : (failure) -> end(key, ending, failure);
    }

    private static void end(ChildKey key, EndCallback ending, @Nullable Throwable failure) {
        invokeSafely(key, () -> {
            ending.end(failure);
            return null;
        });
    }

    private static <T> @Nullable T invokeSafely(ChildKey key, Supplier<@Nullable T> call) {
        try {
            return call.get();
        }
        catch (RuntimeException | Error ex) {
            log.warn("Failed to record an observation for child {}; the child is not affected.", key, ex);
            return null;
        }
    }

}
