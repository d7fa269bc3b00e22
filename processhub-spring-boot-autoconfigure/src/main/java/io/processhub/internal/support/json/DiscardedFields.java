package io.processhub.internal.support.json;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

import io.processhub.internal.Values;

/**
 * The unknown fields of stored states that the next write drops.
 *
 * @param names each field as the name of its class, a dot and its name in the JSON
 */
public record DiscardedFields(Set<String> names) {

    public static final DiscardedFields NONE = new DiscardedFields(Set.of());

    public DiscardedFields {
        names = Set.copyOf(names);
        names.forEach((name) -> Values.check(name.contains("."), "discard-fields", name,
                "a class and its field, such as com.example.Address.floor"));
    }

    boolean contains(Class<?> owner, String field) {
        return !this.names.isEmpty()
                && (this.names.contains(name(owner, field)) || this.names.contains(owner.getName() + "." + field));
    }

    /** Return the setting that discards some fields in addition to these. */
    public String settingWith(Collection<String> more) {
        SortedSet<String> all = new TreeSet<>(this.names);
        all.addAll(more);
        return "processhub.discard-fields=" + String.join(",", all);
    }

    static SortedSet<String> namesOf(Map<Class<?>, Set<String>> fields) {
        SortedSet<String> names = new TreeSet<>();
        fields.forEach((owner, own) -> own.forEach((field) -> names.add(name(owner, field))));
        return names;
    }

    /** A shell or a manifest would expand the dollar sign of a nested class. */
    private static String name(Class<?> owner, String field) {
        return owner.getName().replace('$', '.') + "." + field;
    }

}
