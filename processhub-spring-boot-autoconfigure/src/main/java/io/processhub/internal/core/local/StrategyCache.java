package io.processhub.internal.core.local;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.registry.RegistryView;

/**
 * Holds what a distribution strategy has computed from all children. A result lasts in
 * proportion to their number, in time and in changes, so that its cost for each decision
 * does not grow with that number.
 */
final class StrategyCache {

    private static final Duration LIFETIME_PER_CHILD = Duration.ofNanos(300_000);

    private static final int CHILDREN_PER_CHANGE = 16;

    private final LocalMember member;

    private final RegistryView view;

    private final Map<Object, Result> results = new HashMap<>();

    StrategyCache(LocalMember member, RegistryView view) {
        this.member = member;
        this.view = view;
    }

    /** A value, and the view's last change with which it is valid. */
    private record Result(Object value, long lastChange) {
    }

    Object get(Object key, Supplier<Object> computation) {
        Result known = this.results.get(key);
        if (known != null && this.view.changes() <= known.lastChange()) {
            return known.value();
        }
        Result result = new Result(computation.get(), this.view.changes() + this.view.size() / CHILDREN_PER_CHANGE);
        this.results.put(key, result);
        // The timer must not retain a value that has been replaced.
        long id = result.lastChange();
        this.member.later(LIFETIME_PER_CHILD.multipliedBy(this.view.size()), () -> this.results.computeIfPresent(key,
                (_, current) -> (current.lastChange() == id) ? null : current));
        return result.value();
    }

}
