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
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.RegistryCommand;
import io.processhub.internal.registry.MapCalls;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Tracks start requests from this member that were reported as failed but may still take
 * effect. Such a request is either still in flight, or was executed without a response.
 * <p>
 * If the child appears in this member's copy of the registry within
 * {@link #GRACE_PERIOD}, it keeps running. If it appears after that, this member stops
 * it. This requires neither comparing clocks between members nor timely message delivery.
 */
final class LateStarts {

    /** How long after the reported failure a start may still take effect. */
    static final Duration GRACE_PERIOD = Duration.ofSeconds(10);

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final Duration retention;

    /**
     * The deadline after which a start must no longer take effect, by child and request.
     */
    private final Map<ChildKey, Map<Long, Instant>> deadlines = new HashMap<>();

    LateStarts(LocalMember member, RegistryView view, MapCalls calls, Duration retention) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.retention = retention;
    }

    /** Return the children whose start may still take effect. */
    Set<ChildKey> keys() {
        return this.deadlines.keySet();
    }

    /** Track children whose start was reported as failed but may have begun. */
    void add(long call, Collection<ChildKey> keys) {
        if (!keys.isEmpty()) {
            closeAt(this.member.now().plus(GRACE_PERIOD), call, List.copyOf(keys));
            // Stop tracking after the time for which the registry keeps the records of
            // stopped children.
            this.member.later(this.retention, () -> untrack(call, keys));
        }
    }

    private void closeAt(Instant due, long call, List<ChildKey> keys) {
        keys.forEach((key) -> this.deadlines.computeIfAbsent(key, (k) -> new HashMap<>(1)).put(call, due));
        this.member.timers().at(due, () -> keys.forEach((key) -> close(key, call, due)));
    }

    /** Accept a child that has appeared by its deadline, and stop tracking it. */
    private void close(ChildKey key, long call, Instant due) {
        ChildRecord row = this.view.get(key);
        if (row != null && isOf(row, call) && due.equals(dueOf(key, call))) {
            untrack(call, List.of(key));
        }
    }

    private static boolean isOf(ChildRecord row, long call) {
        return !row.isRemoved() && row.startId() == call;
    }

    private @Nullable Instant dueOf(ChildKey key, long call) {
        return this.deadlines.getOrDefault(key, Map.of()).get(call);
    }

    private void untrack(long call, Collection<ChildKey> keys) {
        keys.forEach((key) -> this.deadlines.computeIfPresent(key, (k, byCall) -> {
            byCall.remove(call);
            return byCall.isEmpty() ? null : byCall;
        }));
    }

    /**
     * Cancel a request: stop its tracked children, whether they have already appeared or
     * appear later.
     */
    void cancel(CoordinatorInput.RollBackStart request) {
        this.deadlines.forEach((key, byCall) -> {
            if (byCall.replace(request.request(), Instant.MIN) != null) {
                this.member.work().soon(key);
            }
        });
    }

    /**
     * Extend the deadlines of children that the application is starting again. The caller
     * wants these children to run, so it does not matter which of the two requests starts
     * them.
     */
    void extendDeadlines(CoordinatorInput.Start start) {
        if (this.deadlines.isEmpty()) {
            return;
        }
        Instant due = this.member.now().plus(start.timeout()).plus(GRACE_PERIOD);
        start.specs().forEach((spec) -> {
            for (long call : List.copyOf(this.deadlines.getOrDefault(spec.key(), Map.of()).keySet())) {
                closeAt(due, call, List.of(spec.key()));
            }
        });
    }

    /**
     * Undo the start of a child that appeared after its deadline.
     * @return whether a registry command was issued
     */
    boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        Instant due = (row == null || row.isRemoved()) ? null : dueOf(key, row.startId());
        if (row == null || due == null || this.member.now().isBefore(due)) {
            return false;
        }
        this.calls.add(new RegistryCommand.Withdraw(key, row.startId(), this.member.nowAsRemoval(), Ending.BY_HUB));
        return true;
    }

}
