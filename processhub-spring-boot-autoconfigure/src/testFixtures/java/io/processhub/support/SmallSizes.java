package io.processhub.support;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;

import io.processhub.internal.support.size.Size;

/** Shrinks the library's internal {@link Size sizes} until it is closed. */
public final class SmallSizes implements AutoCloseable {

    /** Simulations run side by side, each on one thread. */
    private static final ThreadLocal<ToIntFunction<Size>> ofThread = new ThreadLocal<>();

    private static volatile ToIntFunction<Size> ofJvm = Size::normal;

    static {
        Size.shrinkWith((size) -> {
            ToIntFunction<Size> own = ofThread.get();
            return ((own != null) ? own : ofJvm).applyAsInt(size);
        });
    }

    private final Runnable restore;

    private SmallSizes(Runnable restore) {
        this.restore = restore;
    }

    /** Let a seed choose the sizes of all members in this JVM. */
    public static SmallSizes inJvm(long seed) {
        return inJvm(chosenBy(seed));
    }

    /**
     * Let a seed choose the sizes of all members in this JVM, except those of one class.
     */
    public static SmallSizes inJvmExcept(long seed, String owner) {
        return inJvm((size) -> size.name().startsWith(owner + ".") ? size.normal() : chosenBy(seed).applyAsInt(size));
    }

    /** Set the sizes with these names for all members in this JVM. */
    public static SmallSizes inJvm(Map<String, Integer> values) {
        return inJvm((size) -> values.getOrDefault(size.name(), size.normal()));
    }

    private static SmallSizes inJvm(ToIntFunction<Size> values) {
        ofJvm = values;
        return new SmallSizes(() -> ofJvm = Size::normal);
    }

    /** Let a seed choose the sizes of the simulation on this thread. */
    public static SmallSizes inThread(long seed) {
        ofThread.set(chosenBy(seed));
        return new SmallSizes(ofThread::remove);
    }

    /** A quarter stay normal, because one small size can hide the effect of another. */
    private static ToIntFunction<Size> chosenBy(long seed) {
        return (size) -> {
            int value = new SplittableRandom(seed * 1_000_003 + size.name().hashCode()).nextInt(4);
            return (value == 0) ? size.normal() : value;
        };
    }

    @Override
    public void close() {
        this.restore.run();
    }

}
