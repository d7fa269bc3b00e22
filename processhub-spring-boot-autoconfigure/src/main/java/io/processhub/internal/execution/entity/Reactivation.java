package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.type.ChildClient;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.background.WorkKind;

/**
 * Activates the entities that have to continue without a caller, at the pace of
 * background work. Thread-safe.
 */
public final class Reactivation {

    /** A call that does nothing. */
    public static final ChildClient.Signature ACTIVATE = HubCommand.ACTIVATE.signature(void.class);

    /** The argument makes the holder queue the activation. */
    private static final ChildClient.Signature ACTIVATE_LATER = HubCommand.ACTIVATE.signature(void.class,
            Boolean.class);

    /** Long enough for a takeover of the entity's range. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final BackgroundWork background;

    private final ChildClient.Caller calls;

    /** The latest condition of each request. */
    private final Map<ChildKey, BooleanSupplier> pending = new ConcurrentHashMap<>();

    public Reactivation(BackgroundWork background, ChildClient.Caller calls) {
        this.background = background;
        this.calls = calls;
    }

    /**
     * Activate an entity without queueing, so that the activation cannot follow a later
     * passivation. A failure is left to the entity's next call.
     */
    public CompletableFuture<Void> activateNow(ChildKey entity) {
        return call(entity, ChildClient.TIMEOUT, ACTIVATE).thenRun(() -> {
        });
    }

    /**
     * Queue an activation on the holder of the entity's range, where a deletion withdraws
     * it. A request in this member's queue could outlast every record of that deletion.
     */
    public CompletableFuture<Boolean> requestOnHolder(ChildKey entity) {
        return call(entity, TIMEOUT, ACTIVATE_LATER, true);
    }

    /** Activate an entity, if that is still wanted when its turn comes. */
    public void request(ChildKey entity, BooleanSupplier wanted) {
        if (this.pending.put(entity, wanted) == null) {
            var _ = this.background.submit(WorkKind.ACTIVATION, EntityKeys.type(entity), () -> activate(entity));
        }
    }

    /** Withdraw the queued request for an entity that has been deleted. */
    public void cancel(ChildKey entity) {
        this.pending.replace(entity, () -> false);
    }

    private CompletableFuture<Boolean> activate(ChildKey entity) {
        if (this.pending.computeIfPresent(entity, (_, wanted) -> wanted.getAsBoolean() ? wanted : null) == null) {
            return CompletableFuture.completedFuture(false);
        }
        return call(entity, TIMEOUT, ACTIVATE).whenComplete((_, _) -> this.pending.remove(entity));
    }

    /** Return whether the call has succeeded. The result never fails. */
    private CompletableFuture<Boolean> call(ChildKey entity, Duration timeout, ChildClient.Signature method,
            Object... args) {
        return CompletableFuture.completedFuture(entity)
            .thenCompose((key) -> this.calls.call(key, method, args, timeout))
            .handle((_, failure) -> failure == null);
    }

}
