package io.processhub.internal;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import org.jspecify.annotations.Nullable;

/**
 * Validates values that callers pass in and makes defensive copies of them. The copies
 * are unmodifiable, have a stable order, and are compact when empty.
 */
public final class Values {

    /**
     * The maximum duration of a setting. Longer durations could overflow in calculations
     * and would effectively mean forever.
     */
    private static final Duration MAX_DURATION = Duration.ofDays(365);

    private Values() {
    }

    /**
     * Reject an invalid value with a message that names it and what is expected. The
     * auto-configuration finds the invalid property by the format of this message.
     */
    public static void check(boolean valid, String name, @Nullable Object value, String expected) {
        if (!valid) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + expected + ")");
        }
    }

    /** Reject a duration that is not positive or exceeds a year. */
    public static void requirePositive(String name, Duration value) {
        check(value.isPositive() && value.compareTo(MAX_DURATION) <= 0, name, value, "more than 0, at most 365 days");
    }

    /**
     * Reject text that contains an unpaired surrogate, which does not survive UTF-8
     * encoding, or a NUL character, which makes databases reject the whole write.
     */
    public static void requireWellFormed(String name, String text) {
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    name + ": '" + text.replace("\0", "\\0") + "' (expected: text without the character NUL)");
        }
        if (!wellFormed(text).equals(text)) {
            throw new IllegalArgumentException(
                    name + ": '" + wellFormed(text) + "' (expected: text without unpaired surrogates)");
        }
    }

    /** Return the text as it would be after a UTF-8 round trip. */
    public static String wellFormed(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (Character.isSurrogate(text.charAt(i))) {
                return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            }
        }
        return text;
    }

    public static Map<String, String> sorted(Map<String, String> values) {
        if (values.isEmpty()) {
            return Map.of();
        }
        values.forEach((name, value) -> requireWellFormed(name, value));
        return Collections.unmodifiableMap(new TreeMap<>(values));
    }

    public static Map<String, List<String>> sortedLists(Map<String, List<String>> values) {
        Map<String, List<String>> copy = new TreeMap<>();
        values.forEach((name, list) -> {
            if (list.isEmpty()) {
                throw new IllegalArgumentException("mapping of child '" + name + "': empty (expected: at least one)");
            }
            copy.put(name, List.copyOf(list));
        });
        return Collections.unmodifiableMap(copy);
    }

    public static Set<String> sorted(Collection<String> values) {
        if (values.isEmpty()) {
            return Set.of();
        }
        values.forEach((value) -> requireWellFormed("tag", value));
        SequencedSet<String> copy = new LinkedHashSet<>(new TreeSet<>(values));
        return copy.size() == 1 ? Set.of(copy.getFirst()) : Collections.unmodifiableSet(copy);
    }

}
