package io.processhub.internal.entity;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.runtime.BackgroundWork;
import io.processhub.internal.runtime.WorkKind;
import io.processhub.internal.type.ChildClient;
import io.processhub.internal.type.ChildMethods;

/**
 * Activates the entities that have to continue without a caller, at the pace of
 * background work. Thread-safe.
 */
public final class Reactivation {

    /**
     * A call that does nothing. An earlier version rejects it, but also activates the
     * entity first.
     */
    public static final ChildClient.Signature ACTIVATE = new ChildClient.Signature(ChildMethods.ACTIVATE, new Type[0],
            void.class);

    /** Long enough for a takeover of the entity's range. */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final BackgroundWork background;

    private final ChildClient.Caller calls;

    private final Set<ChildKey> pending = ConcurrentHashMap.newKeySet();

    public Reactivation(BackgroundWork background, ChildClient.Caller calls) {
        this.background = background;
        this.calls = calls;
    }

    public void request(ChildKey entity) {
        if (this.pending.add(entity)) {
            this.background
                .submit(WorkKind.ACTIVATION, EntityKeys.type(entity),
                        () -> this.calls.call(entity, ACTIVATE, new Object[0], TIMEOUT))
                .whenComplete((_, _) -> this.pending.remove(entity));
        }
    }

}
