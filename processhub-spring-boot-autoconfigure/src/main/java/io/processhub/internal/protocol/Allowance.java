package io.processhub.internal.protocol;

/**
 * How many messages may run at once, and how many may start per second, in the whole
 * cluster. Zero means any number.
 */
public record Allowance(int maxConcurrent, double maxPerSecond) {

    public static final Allowance ANY = new Allowance(0, 0);

    public boolean isLimited() {
        return this.maxConcurrent > 0 || this.maxPerSecond > 0;
    }

    /** Return the allowance that satisfies both. */
    public Allowance and(Allowance other) {
        return new Allowance((int) stricter(this.maxConcurrent, other.maxConcurrent),
                stricter(this.maxPerSecond, other.maxPerSecond));
    }

    private static double stricter(double one, double other) {
        return (one > 0 && other > 0) ? Math.min(one, other) : Math.max(one, other);
    }

}
