package io.processhub;

import io.processhub.internal.Values;

/**
 * The boot ID of a member. A new ID is generated each time a hub starts and is never
 * reused, so a restarted member counts as a different member.
 *
 * @param value the member's address followed by a random suffix, such as {@code
 * 127.0.0.1:5701#4f1d2c3b}
 */
public record MemberId(String value) implements Comparable<MemberId> {

    /**
     * Create a member ID.
     * @throws IllegalArgumentException if the value is blank
     */
    public MemberId {
        Values.check(value != null && !value.isBlank(), "member id", value, "text that is not blank");
    }

    /**
     * Return the address that the member listens on.
     * @return the value without its random suffix
     */
    public String address() {
        int end = this.value.lastIndexOf('#');
        return (end < 0) ? this.value : this.value.substring(0, end);
    }

    // Implemented explicitly for performance, as in ChildKey.
    @Override
    public boolean equals(Object other) {
        return other instanceof MemberId member && this.value.equals(member.value);
    }

    @Override
    public int hashCode() {
        return this.value.hashCode();
    }

    @Override
    public int compareTo(MemberId other) {
        return this.value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return this.value;
    }

}
