package io.processhub.internal.core.distribution;

/** A 64-bit string hash that gives the same result on every member. */
public final class TextHash {

    private TextHash() {
    }

    /**
     * Hash a string by applying FNV-1a to its characters, followed by {@link #spread}.
     * @param text the string to hash
     * @return the hash
     */
    public static long of(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        return spread(hash);
    }

    /**
     * Apply the MurmurHash3 finalizer, which spreads small differences over all 64 bits.
     * @param value the value to mix
     * @return the mixed value
     */
    public static long spread(long value) {
        long hash = value;
        hash ^= hash >>> 33;
        hash *= 0xff51afd7ed558ccdL;
        hash ^= hash >>> 33;
        hash *= 0xc4ceb9fe1a85ec53L;
        return hash ^ (hash >>> 33);
    }

}
