package io.processhub.support;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import org.springframework.util.ReflectionUtils;

/**
 * Measures how much data an object retains by counting the entries in its collections.
 */
public final class Footprint {

    private final Map<String, Integer> entries = new TreeMap<>();

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Collection<?> sought;

    private final Set<String> found = new TreeSet<>();

    private Footprint(Collection<?> sought) {
        this.sought = sought;
    }

    /**
     * Return the number of entries in all collections reachable from the root, by field
     * name.
     */
    public static Map<String, Integer> of(Object root) {
        Footprint footprint = new Footprint(List.of());
        footprint.visit("", root);
        return footprint.entries;
    }

    /**
     * Return the names of the fields, reachable from the root, that have one of the given
     * values as their value, as an element or as a key.
     */
    public static Set<String> fieldsWith(Object root, Collection<?> values) {
        Footprint footprint = new Footprint(values);
        footprint.visit("", root);
        return footprint.found;
    }

    private void match(String field, Object value) {
        if (value != null && this.sought.contains(value)) {
            this.found.add(field);
        }
    }

    private void visit(String field, Object value) {
        match(field, value);
        if (value instanceof Map<?, ?> map) {
            map.keySet().forEach((key) -> match(field, key));
            this.entries.merge(field, map.size(), Integer::sum);
            map.values().forEach((one) -> visit(field + "[]", one));
        }
        else if (value instanceof Collection<?> collection) {
            this.entries.merge(field, collection.size(), Integer::sum);
            collection.forEach((one) -> visit(field + "[]", one));
        }
        else if (value != null && !(value instanceof Record) && value.getClass().getName().startsWith("io.processhub.")
                && !value.getClass().isHidden() && !value.getClass().isEnum() && this.seen.add(value)) {
            for (Class<?> type = value.getClass(); type != Object.class; type = type.getSuperclass()) {
                visitFields(type, value);
            }
        }
    }

    private void visitFields(Class<?> type, Object value) {
        for (Field own : type.getDeclaredFields()) {
            if (!Modifier.isStatic(own.getModifiers()) && !own.getType().isPrimitive()) {
                own.setAccessible(true);
                visit(type.getSimpleName() + "." + own.getName(), ReflectionUtils.getField(own, value));
            }
        }
    }

}
