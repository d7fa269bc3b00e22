package io.processhub.internal.core.request;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BiFunction;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * Tracks start requests from this member that were reported as failed but may still take
 * effect, so that a rollback or a stop can cancel them. Such a request is either still in
 * flight, or was executed without a response.
 * <p>
 * No other start is undone, however late this member learns of it. The child may have run
 * and stored its state on the other side of a partition, or during this member's pause.
 */
public final class LateStarts {

    private final LocalMember member;

    private final RegistryView view;

    private final MapCalls calls;

    private final Duration retention;

    /**
     * For each child and failed request, the request that wants the child: the same one,
     * none after a cancellation, or a later one that has revoked the cancellation.
     */
    private final Map<ChildKey, Map<Long, OptionalLong>> starts = new HashMap<>();

    public LateStarts(LocalMember member, RegistryView view, MapCalls calls, Duration retention) {
        this.member = member;
        this.view = view;
        this.calls = calls;
        this.retention = retention;
    }

    /** Return the children whose start may still take effect. */
    Set<ChildKey> keys() {
        return this.starts.keySet();
    }

    /** Track children whose start was reported as failed but may have begun. */
    void add(long call, Collection<ChildKey> keys) {
        if (!keys.isEmpty()) {
            keys.forEach((key) -> this.starts.computeIfAbsent(key, (_) -> new HashMap<>(1))
                .put(call, OptionalLong.of(call)));
            // Stop tracking after the time for which the registry keeps the records of
            // stopped children.
            this.member.later(this.retention, () -> untrack(call, keys));
        }
    }

    private void untrack(long call, Collection<ChildKey> keys) {
        keys.forEach((key) -> this.starts.computeIfPresent(key, (_, byCall) -> {
            byCall.remove(call);
            return byCall.isEmpty() ? null : byCall;
        }));
    }

    /**
     * Cancel a request: stop its tracked children, whether they have already appeared or
     * appear later. Also restore the cancellations that it has revoked.
     */
    public void cancel(CoordinatorInput.RollBackStart rollback) {
        OptionalLong request = OptionalLong.of(rollback.request());
        this.starts.forEach((key, byCall) -> {
            byCall.replaceAll((call,
                    wanted) -> (wanted.equals(request) && (call == rollback.request() || !hasAppeared(key, call)))
                            ? OptionalLong.empty() : wanted);
            if (byCall.containsKey(rollback.request())) {
                this.member.work().soon(key);
            }
        });
    }

    /** Cancel the starts that have not appeared yet, and that the stop would miss. */
    public void cancel(CoordinatorInput.Stop stop) {
        stop.keys()
            .forEach((key) -> update(key, (call, wanted) -> hasAppeared(key, call) ? wanted : OptionalLong.empty()));
    }

    /**
     * Revoke the cancellations for children that the application is starting again. The
     * caller wants them to run, so it does not matter which request starts them.
     */
    void resume(CoordinatorInput.Start start) {
        if (!this.starts.isEmpty()) {
            start.specs()
                .forEach((spec) -> update(spec.key(), (_, wanted) -> OptionalLong.of(wanted.orElse(start.request()))));
        }
    }

    private void update(ChildKey key, BiFunction<Long, OptionalLong, OptionalLong> change) {
        Optional.ofNullable(this.starts.get(key)).ifPresent((byCall) -> byCall.replaceAll(change));
    }

    private boolean hasAppeared(ChildKey key, long call) {
        ChildRecord row = this.view.get(key);
        return row != null && row.startId() == call;
    }

    /**
     * Undo a canceled start that has taken effect.
     * @return whether a registry command was issued
     */
    boolean reconcile(ChildKey key, @Nullable ChildRecord row) {
        if (row == null || row.isRemoved()
                || !OptionalLong.empty().equals(this.starts.getOrDefault(key, Map.of()).get(row.startId()))) {
            return false;
        }
        this.calls.add(new RegistryCommand.Withdraw(key, row.startId(), this.member.nowAsRemoval(), Ending.BY_HUB));
        return true;
    }

}
