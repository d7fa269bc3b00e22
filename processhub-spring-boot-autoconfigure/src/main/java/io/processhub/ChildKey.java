package io.processhub;

import io.processhub.internal.Values;

/**
 * The ID of a child, which is unique within its hub.
 *
 * @param value the ID as text; not blank, and at most {@value #MAX_LENGTH} characters
 */
public record ChildKey(String value) implements Comparable<ChildKey> {

    /** The maximum length of an ID, in characters. */
    public static final int MAX_LENGTH = 512;

    /**
     * Create a key.
     * @throws IllegalArgumentException if the value is blank or too long, or contains a
     * NUL character or an unpaired surrogate
     */
    public ChildKey {
        if (value == null || value.isBlank()) {
            throw new IllegalArgumentException("child id: " + (value == null ? "null" : "blank") + " (expected: 1 to "
                    + MAX_LENGTH + " characters)");
        }
        if (value.length() > MAX_LENGTH) {
            throw new IllegalArgumentException("child id: " + value.length() + " characters, begins with '"
                    + value.substring(0, 40) + "' (expected: 1 to " + MAX_LENGTH + " characters)");
        }
        Values.requireWellFormed("child id", value);
    }

    /**
     * Create a key for the given ID.
     * @throws IllegalArgumentException if the ID is {@linkplain #ChildKey(String)
     * invalid}
     */
    public static ChildKey of(String value) {
        return new ChildKey(value);
    }

    // Implemented explicitly because map lookups call it constantly. The generated record
    // method is linked at runtime and takes about an eighth of the event loop's time.
    @Override
    public boolean equals(Object other) {
        return other instanceof ChildKey key && this.value.equals(key.value);
    }

    @Override
    public int hashCode() {
        return this.value.hashCode();
    }

    @Override
    public int compareTo(ChildKey other) {
        return this.value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return this.value;
    }

}
