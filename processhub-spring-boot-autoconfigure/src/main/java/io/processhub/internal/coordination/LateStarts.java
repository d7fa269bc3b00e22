package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.MapCalls;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Starts of this member that were answered as failed, and may happen all the same: what
 * was asked is on its way still, or was carried out and not answered. For a while their
 * children stay if they come. From then on, what this member's view says is final: it has
 * every one stopped again that comes later. No clocks are compared for that, and no
 * message needs to arrive in time.
 */
final class LateStarts {

    /** How long after its answer a start may still happen. */
    static final Duration OPEN = Duration.ofSeconds(10);

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final Duration retention;

    /** From when on they must not happen any more, by the numbers of their calls. */
    private final Map<ChildKey, Map<Long, Instant>> open = new HashMap<>();

    LateStarts(LocalMember member, RegistryView view, MapCalls calls, Duration retention) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.retention = retention;
    }

    /** Children that may come late. */
    Set<ChildKey> keys() {
        return this.open.keySet();
    }

    /** These were answered as failed, though they may have begun. */
    void add(long call, Collection<ChildKey> keys) {
        if (!keys.isEmpty()) {
            closeAt(this.member.now().plus(OPEN), call, List.copyOf(keys));
            // as long as the registry remembers children that were stopped
            this.member.later(this.retention, () -> forget(call, keys));
        }
    }

    private void closeAt(Instant due, long call, List<ChildKey> keys) {
        keys.forEach((key) -> this.open.computeIfAbsent(key, (k) -> new HashMap<>(1)).put(call, due));
        this.member.timers().at(due, () -> keys.forEach((key) -> close(key, call, due)));
    }

    /** Whoever has come by now stays. */
    private void close(ChildKey key, long call, Instant due) {
        ChildRecord row = this.view.row(key);
        if (row != null && isOf(row, call) && due.equals(dueOf(key, call))) {
            forget(call, List.of(key));
        }
    }

    private static boolean isOf(ChildRecord row, long call) {
        return !row.isRemoved() && row.startId() == call;
    }

    private @Nullable Instant dueOf(ChildKey key, long call) {
        return this.open.getOrDefault(key, Map.of()).get(call);
    }

    private void forget(long call, Collection<ChildKey> keys) {
        keys.forEach((key) -> this.open.computeIfPresent(key, (k, byCall) -> {
            byCall.remove(call);
            return byCall.isEmpty() ? null : byCall;
        }));
    }

    /** None of this call may happen any more, nor stay if it has. */
    void giveUp(CoordinatorInput.GiveUp wish) {
        this.open.forEach((key, byCall) -> {
            if (byCall.replace(wish.request(), Instant.MIN) != null) {
                this.member.work().soon(key);
            }
        });
    }

    /** Children that are started once more: whichever of their starts happens will do. */
    void wanted(CoordinatorInput.Start start) {
        if (this.open.isEmpty()) {
            return;
        }
        Instant due = this.member.now().plus(start.timeout()).plus(OPEN);
        start.specs().forEach((spec) -> {
            for (long call : List.copyOf(this.open.getOrDefault(spec.key(), Map.of()).keySet())) {
                closeAt(due, call, List.of(spec.key()));
            }
        });
    }

    /** Stops a child that came too late; answers whether a call to the map was begun. */
    boolean settle(ChildKey key, @Nullable ChildRecord row) {
        Instant due = (row == null || row.isRemoved()) ? null : dueOf(key, row.startId());
        if (row == null || due == null || this.member.now().isBefore(due)) {
            return false;
        }
        this.calls.add(new RegistryCommand.Withdraw(key, row.startId(), this.member.nowAsRemoval()));
        return true;
    }

}
