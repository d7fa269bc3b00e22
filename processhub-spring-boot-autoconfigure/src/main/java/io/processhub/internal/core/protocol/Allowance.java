package io.processhub.internal.core.protocol;

/**
 * How many messages may run at once, and how many may start per second, in the whole
 * cluster. Zero means any number.
 *
 * @param reserved how many of the concurrent places only {@code HIGH} messages may use
 */
public record Allowance(int maxConcurrent, double maxPerSecond, int reserved) {

    public static final Allowance ANY = new Allowance(0, 0);

    public Allowance(int maxConcurrent, double maxPerSecond) {
        this(maxConcurrent, maxPerSecond, 0);
    }

    /** Return the places that the priorities below {@code HIGH} share. */
    public Allowance unreserved() {
        return new Allowance(this.maxConcurrent - this.reserved, 0);
    }

    public boolean isLimited() {
        return this.maxConcurrent > 0 || this.maxPerSecond > 0;
    }

    /** Return the allowance that satisfies both, but never reserves all places. */
    public Allowance and(Allowance other) {
        int places = (int) stricter(this.maxConcurrent, other.maxConcurrent);
        return new Allowance(places, stricter(this.maxPerSecond, other.maxPerSecond),
                Math.min(Math.max(this.reserved, other.reserved), Math.max(0, places - 1)));
    }

    private static double stricter(double one, double other) {
        return (one > 0 && other > 0) ? Math.min(one, other) : Math.max(one, other);
    }

}
