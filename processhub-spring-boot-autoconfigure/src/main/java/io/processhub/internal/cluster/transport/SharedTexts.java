package io.processhub.internal.cluster.transport;

import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;

/**
 * Small texts that all members read and replace. If they are kept in memory, a crash or a
 * partition can lose a change. Methods block, and may throw.
 */
public interface SharedTexts {

    @Nullable String get(String key);

    /**
     * Replace a text if it has the expected value, and return whether it had. An empty
     * text is removed.
     */
    boolean replace(String key, @Nullable String expected, String next);

    static SharedTexts of(Supplier<? extends ConcurrentMap<String, String>> map) {
        return new SharedTexts() {

            @Override
            public @Nullable String get(String key) {
                return map.get().get(key);
            }

            @Override
            public boolean replace(String key, @Nullable String expected, String next) {
                if (next.isEmpty()) {
                    return expected == null || map.get().remove(key, expected);
                }
                return (expected != null) ? map.get().replace(key, expected, next)
                        : map.get().putIfAbsent(key, next) == null;
            }

        };
    }

}
