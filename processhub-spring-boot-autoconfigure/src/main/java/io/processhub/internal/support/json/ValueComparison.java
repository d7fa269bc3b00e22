package io.processhub.internal.support.json;

import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.NullNode;

import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Compares a value with the copy that was read from its JSON. Application classes are
 * compared field by field, because their {@code equals} methods may be missing or compare
 * only an ID. An instance serves one comparison.
 */
final class ValueComparison {

    private static final Difference CHANGED = new Difference("", "would be read back with a different value. Use a"
            + " record, give the field a getter and a setter, or mark it transient if it need not be stored");

    private static final Difference CHANGED_IN_KOTLIN = new Difference("",
            "would be read back with a different value. " + KotlinTypes.DATA_CLASS);

    private static final Difference REORDERED = new Difference("", "would lose its order or comparator. Use a List,"
            + " or a final field that is initialized with the comparator and has a getter but no setter");

    private final ClassValue<ValueLayout> layouts;

    private final @Nullable Call call;

    /** Whether the receiver declares the current part as the copy's reader did. */
    private boolean typed;

    /**
     * The pairs that match or are being compared, which ends the recursion in a cycle.
     */
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>(4);

    /** A difference. It contains no values, because they may be confidential. */
    record Difference(String path, String problem) {

        Difference below(String parent) {
            return new Difference(parent + this.path, this.problem);
        }

    }

    /**
     * The rules for an argument or a reply.
     *
     * @param declared whether the value has a declared type, which its receiver shares
     * @param untyped checks an object that arrives as a map or string because it is
     * declared as {@code Object}
     */
    record Call(boolean declared, Function<Object, @Nullable Difference> untyped) {
    }

    /**
     * Create a comparison.
     * @param call {@code null} for a state, which must also keep its classes and
     * comparators, because the same code continues to use it
     */
    ValueComparison(ClassValue<ValueLayout> layouts, @Nullable Call call) {
        this.call = call;
        this.layouts = layouts;
        this.typed = call == null || call.declared();
    }

    /**
     * Return the first difference, or {@code null} if there is none.
     * @param ignored the names of the properties to skip
     */
    @Nullable Difference compare(@Nullable Object saved, @Nullable Object copy, Set<String> ignored) {
        if (saved == copy) {
            return null;
        }
        if (copy == null && saved != null && KotlinDetector.isInlineClass(saved.getClass())) {
            return new Difference("", KotlinTypes.NULL_CONTENT);
        }
        if (saved == null || copy == null) {
            return check(Optional.empty().equals(copy) || copy instanceof NullNode);
        }
        if (saved instanceof String) {
            return check(saved.equals(copy));
        }
        if (this.typed && UntypedNumbers.isBig(saved) && !UntypedNumbers.isBig(copy)) {
            return new Difference("",
                    "would be read back as a " + copy.getClass().getTypeName() + ". Declare its actual type");
        }
        if (saved instanceof Number number && copy instanceof Number other && ValueLayout.isOfJdk(saved.getClass())) {
            // A number that is declared as Object keeps its value, but not its class.
            return check(saved.equals(copy) || number.toString().equals(other.toString())
                    || (saved.getClass() != copy.getClass() && number.doubleValue() == other.doubleValue()));
        }
        if (!ValueLayout.isOfJdk(saved.getClass()) && saved.getClass() == copy.getClass()
                && (saved instanceof Collection || saved instanceof Map)) {
            // Jackson writes only the elements, even if the class adds properties.
            Difference difference = fields(saved, copy, ignored);
            if (difference != null) {
                return new Difference(difference.path(), "is not stored, because its class is a collection or map."
                        + " Hold the collection in a field instead of extending it");
            }
        }
        return switch (saved) {
            case Map<?, ?> map when copy instanceof Map<?, ?> other -> losesComparator(map, other) ? REORDERED
                    : elements(map.entrySet(), other.entrySet(), map instanceof SequencedMap, ignored);
            case Set<?> _ when this.call == null && !(copy instanceof Set) -> otherClass(saved, copy);
            case Collection<?> all when copy instanceof Collection<?> other -> losesComparator(all, other) ? REORDERED
                    : elements(all, other, all instanceof SequencedCollection, ignored);
            case Map.Entry<?, ?> entry when copy instanceof Map.Entry<?, ?> other -> {
                Difference key = compare(entry.getKey(), other.getKey(), Set.of());
                yield (key != null) ? key.below(".key") : compare(entry.getValue(), other.getValue(), ignored);
            }
            case Object[] array when copy instanceof Object[] other ->
                elements(Arrays.asList(array), Arrays.asList(other), true, ignored);
            case Object[] array when this.call != null && copy instanceof List<?> other ->
                elements(Arrays.asList(array), other, true, ignored);
            case Optional<?> value when copy instanceof Optional<?> other -> (value.isPresent() != other.isPresent())
                    ? CHANGED : compare(value.orElse(null), other.orElse(null), ignored);
            case AtomicReference<?> value when copy instanceof AtomicReference<?> other ->
                compare(value.get(), other.get(), ignored);
            case Enum<?> _ -> (copy instanceof Enum) ? CHANGED : otherClass(saved, copy);
            default -> ValueLayout.isOfJdk(saved.getClass()) ? jdkValue(saved, copy) : fields(saved, copy, ignored);
        };
    }

    private @Nullable Difference jdkValue(Object saved, Object copy) {
        // URL.equals would resolve host names, and the others do not override equals.
        boolean textual = saved instanceof URL || saved instanceof CharSequence || saved instanceof AtomicBoolean
                || saved instanceof AtomicLongArray || saved instanceof AtomicIntegerArray;
        if (!textual && Objects.deepEquals(saved, copy)) {
            return null;
        }
        if (saved.getClass() != copy.getClass()) {
            return otherClass(saved, copy);
        }
        return check(switch (saved) {
            case Pattern pattern ->
                pattern.pattern().equals(copy.toString()) && pattern.flags() == ((Pattern) copy).flags();
            case Calendar calendar -> calendar.compareTo((Calendar) copy) == 0;
            case java.sql.Date _, java.sql.Time _ -> saved.toString().equals(copy.toString());
            default -> textual ? saved.toString().equals(copy.toString()) : hasOnlyIdentity(saved.getClass());
        });
    }

    /** Return whether instances have no value to compare, as is the case for a lock. */
    private static boolean hasOnlyIdentity(Class<?> type) {
        return !type.isArray()
                && ClassUtils.getMethod(type, "equals", Object.class).getDeclaringClass() == Object.class;
    }

    private @Nullable Difference fields(Object saved, Object copy, Set<String> ignored) {
        ValueLayout layout = this.layouts.get(saved.getClass());
        if (saved.getClass() != copy.getClass() && (!layout.custom() || ValueLayout.isOfJdk(copy.getClass()))) {
            return otherClass(saved, copy);
        }
        if (!this.typed && saved.getClass().getTypeParameters().length == 0) {
            this.typed = true;
            Difference difference = fields(saved, copy, ignored);
            this.typed = false;
            return difference;
        }
        if (layout.exact() && this.call != null && this.call.declared()) {
            return new ValueComparison(this.layouts, null).fields(saved, copy, ignored);
        }
        if (!(saved instanceof Record) && this.visited.put(saved, copy) == copy) {
            return null;
        }
        for (ValueLayout.Part part : layout.parts()) {
            Object value = ReflectionUtils.getField(part.field(), saved);
            Object other = ReflectionUtils.getField(part.field(), copy);
            if (value == null && other != null && part.accessor() != null) {
                // The getter may replace null with a default.
                value = part.accessor().getValue(saved);
            }
            ValueComparison comparison = part.isUntypedValueClass() ? new ValueComparison(this.layouts, null) : this;
            Difference difference = ignored.contains(part.name()) ? null
                    : comparison.compare(value, other, part.ignored());
            if (difference != null) {
                this.visited.remove(saved);
                return explain(difference, saved.getClass(), part).below("." + part.field().getName());
            }
        }
        return null;
    }

    private static Difference explain(Difference difference, Class<?> owner, ValueLayout.Part part) {
        if (part.isUntypedValueClass() || KotlinDetector.isInlineClass(owner)) {
            return new Difference(difference.path(), difference.problem() + ". " + KotlinTypes.UNTYPED_CONTENT);
        }
        return (difference.equals(CHANGED) && KotlinDetector.isKotlinType(owner)) ? CHANGED_IN_KOTLIN : difference;
    }

    private @Nullable Difference elements(Collection<?> saved, Collection<?> copy, boolean ordered,
            Set<String> ignored) {
        Iterator<?> others = copy.iterator();
        int index = 0;
        for (Object element : saved) {
            if (!others.hasNext()) {
                return CHANGED;
            }
            Difference difference = compare(element, others.next(), ignored);
            if (difference != null) {
                if (saved instanceof List || !matchInAnyOrder(saved, copy, ignored)) {
                    return difference.below("[" + index + "]");
                }
                return ordered ? REORDERED : null;
            }
            index++;
        }
        return check(!others.hasNext());
    }

    private boolean matchInAnyOrder(Collection<?> saved, Collection<?> copy, Set<String> ignored) {
        Map<@Nullable Object, List<Object>> remaining = new LinkedHashMap<>();
        copy.forEach((element) -> remaining.computeIfAbsent(key(element), (_) -> new ArrayList<>(1)).add(element));
        for (Object element : saved) {
            List<?> equal = remaining.get(key(element));
            // An element whose class does not override equals requires a search.
            if (!((equal != null) ? removeMatch(element, equal, ignored)
                    : remaining.values().stream().anyMatch((others) -> removeMatch(element, others, ignored)))) {
                return false;
            }
        }
        return saved.size() == copy.size();
    }

    private boolean removeMatch(@Nullable Object element, List<?> candidates, Set<String> ignored) {
        for (int i = 0; i < candidates.size(); i++) {
            if (compare(element, candidates.get(i), ignored) == null) {
                candidates.remove(i);
                return true;
            }
        }
        return false;
    }

    private static @Nullable Object key(@Nullable Object element) {
        return (element instanceof Map.Entry<?, ?> entry) ? entry.getKey() : element;
    }

    /**
     * Return whether the copy would sort or look up its elements differently. A sorted
     * collection that is declared as a plain set or map only has to keep its current
     * order.
     */
    private boolean losesComparator(Object saved, Object copy) {
        Object before = comparator(saved);
        if (before == null || this.call != null) {
            return false;
        }
        Object after = comparator(copy);
        return (after != null) ? after.equals(Comparator.naturalOrder()) && !after.equals(before)
                : copy instanceof Queue || before.equals(String.CASE_INSENSITIVE_ORDER);
    }

    private static @Nullable Object comparator(Object container) {
        return switch (container) {
            case SortedMap<?, ?> map -> orNatural(map.comparator());
            case SortedSet<?> set -> orNatural(set.comparator());
            case PriorityQueue<?> queue -> orNatural(queue.comparator());
            case PriorityBlockingQueue<?> queue -> orNatural(queue.comparator());
            default -> null;
        };
    }

    private static Object orNatural(@Nullable Object comparator) {
        return (comparator != null) ? comparator : Comparator.naturalOrder();
    }

    private static @Nullable Difference check(boolean same) {
        return same ? null : CHANGED;
    }

    private @Nullable Difference otherClass(Object saved, Object copy) {
        boolean losesNanos = saved instanceof java.sql.Timestamp time && time.getNanos() % 1_000_000 != 0;
        if (this.call != null && ValueLayout.isOfJdk(copy.getClass()) && !(losesNanos && copy instanceof Date)) {
            return ValueLayout.isOfJdk(saved.getClass()) ? null : this.call.untyped().apply(saved);
        }
        return new Difference("", "is a " + saved.getClass().getTypeName() + " but would be read back as a "
                + copy.getClass().getTypeName() + ". "
                + KotlinTypes.advice(saved.getClass(),
                        "Declare its actual type, use a sealed interface, or add @JsonTypeInfo and @JsonSubTypes",
                        KotlinTypes.SEALED_CLASS));
    }

}
