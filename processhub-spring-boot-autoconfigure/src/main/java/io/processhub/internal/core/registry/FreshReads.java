package io.processhub.internal.core.registry;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.RegistryCommand;
import org.jspecify.annotations.Nullable;

/**
 * Updates records in this member's view before a request is decided on them. The view may
 * lack a change that another member has already acknowledged to the same client.
 */
public final class FreshReads {

    private final LocalMember member;

    private final RegistryUpdates updates;

    private final Map<Long, Runnable> open = new HashMap<>();

    /** Counts down, because {@link MapCalls} uses the positive numbers. */
    private long lastCall;

    FreshReads(LocalMember member, RegistryUpdates updates) {
        this.member = member;
        this.updates = updates;
    }

    /**
     * Read records from the map, and then run an action, even if that fails.
     * @param timeout that of the request; after half of it, the view decides
     */
    public void read(List<ChildKey> keys, Duration timeout, Runnable action) {
        long call = --this.lastCall;
        this.open.put(call, action);
        this.member.outbox().add(new Effect.CallMap(call, keys.stream().map(RegistryCommand::read).toList()));
        this.member.later(timeout.dividedBy(2), () -> ended(call, List.of()));
    }

    /** Handle the end of a call to the map, and return whether it was such a read. */
    public boolean ended(long call, List<@Nullable ChildRecord> rows) {
        Runnable action = this.open.remove(call);
        if (action != null) {
            rows.stream().flatMap(Stream::ofNullable).forEach(this.updates::apply);
            action.run();
        }
        return call < 0;
    }

}
