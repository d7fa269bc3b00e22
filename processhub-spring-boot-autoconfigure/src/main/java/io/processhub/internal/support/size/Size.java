package io.processhub.internal.support.size;

import java.util.function.ToIntFunction;

import org.jspecify.annotations.Nullable;

/**
 * The size of a page, a batch or a cache, which affects only speed. Tests shrink it, so
 * that a small workload reaches the code that normally needs a large one. Times, stored
 * formats and the limits that the manual states are not sizes.
 *
 * @param name the class and the constant, by which a test selects the size
 * @param normal the value in production
 * @param minimum the smallest value that the code supports
 */
public record Size(String name, int normal, int minimum) {

    private static @Nullable ToIntFunction<Size> shrinker;

    /** Return a size that can shrink to 1. */
    public static Size of(String name, int normal) {
        return new Size(name, normal, 1);
    }

    /** Return the current value, which does not change while a member runs. */
    public int get() {
        ToIntFunction<Size> installed = shrinker;
        return (installed == null) ? this.normal : Math.clamp(installed.applyAsInt(this), this.minimum, this.normal);
    }

    /** Let a test choose all values, before it starts its members. */
    public static void shrinkWith(ToIntFunction<Size> values) {
        shrinker = values;
    }

}
