package io.processhub.internal.support.size;

import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Allocates a collection only while it has elements. An idle entity has many that are
 * empty, and a member may have a million entities.
 */
public final class LazyCollections {

    private LazyCollections() {
    }

    /**
     * Add an entry to a map that may be {@link Collections#emptyMap()}, and return the
     * map to keep. It retains the order of insertion.
     */
    public static <K, V> Map<K, V> with(Map<K, V> map, K key, V value) {
        Map<K, V> result = map.isEmpty() ? new LinkedHashMap<>(2) : map;
        result.put(key, value);
        return result;
    }

    public static <K, V> Map<K, V> without(Map<K, V> map, K key) {
        map.remove(key);
        return map.isEmpty() ? Collections.emptyMap() : map;
    }

    /**
     * Add an element to a set that may be {@link Collections#emptySet()}, and return the
     * set to keep.
     */
    public static <E> Set<E> with(Set<E> set, E element) {
        Set<E> result = set.isEmpty() ? new HashSet<>(2) : set;
        result.add(element);
        return result;
    }

    public static <E> Set<E> without(Set<E> set, E element) {
        set.remove(element);
        return set.isEmpty() ? Collections.emptySet() : set;
    }

}
