package io.processhub;

import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;

/**
 * Seeds of all tests that are to hold for any seed. Each build plays the same few, so
 * that a red one means the change. {@code .ci/long} plays many new ones, and
 * {@code -Dprocesshub.seed=42} replays one: a failure names the whole command.
 *
 * <p>
 * Statistics over a fixed sample, bytes that are kept, mere filling and the search for a
 * planted mistake have seeds of their own, which these properties do not change. A
 * comment there says why.
 */
public final class Seeds {

    /** The only seed to be played; null if a test plays those that it names. */
    private static final @Nullable Long ONLY = Long.getLong("processhub.seed");

    /** Added to each seed, so that a long run plays others than each build does. */
    private static final long FIRST = Long.getLong("processhub.first-seed", 0);

    private Seeds() {
    }

    /** The seed of a test that plays one; its output names the command, too. */
    public static long one() {
        long seed = (ONLY != null) ? ONLY : 1 + FIRST;
        System.out.println(replay(caller(), seed));
        return seed;
    }

    /** How many are played where each build plays so many. */
    public static long count(int inEachBuild) {
        return (ONLY != null) ? 1 : (long) inEachBuild * LongRun.times();
    }

    /** Plays them; in the long run on all processors. */
    public static void play(int inEachBuild, LongConsumer life) {
        sum(inEachBuild, (seed) -> {
            life.accept(seed);
            return 0;
        });
    }

    /** Plays them, and adds up what they answer. */
    public static long sum(int inEachBuild, LongUnaryOperator life) {
        String test = caller();
        LongStream seeds = (ONLY != null) ? LongStream.of(ONLY) : LongStream.range(FIRST, FIRST + count(inEachBuild));
        try {
            return ((LongRun.times() > 1) ? seeds.parallel() : seeds).map((seed) -> play(test, seed, life)).sum();
        }
        catch (AssertionError ex) {
            // a parallel stream wraps the failure of another thread in one without a
            // message
            throw (ex.getMessage() == null && ex.getCause() instanceof AssertionError cause) ? cause : ex;
        }
    }

    private static long play(String test, long seed, LongUnaryOperator life) {
        try {
            return life.applyAsLong(seed);
        }
        catch (AssertionError | RuntimeException ex) {
            throw new AssertionError(ex.getMessage() + System.lineSeparator() + replay(test, seed), ex);
        }
    }

    private static String replay(String test, long seed) {
        return "To replay it: ./mvnw test -pl processhub-spring-boot-autoconfigure -Dtest=" + test
                + " -Dprocesshub.seed=" + seed;
    }

    /** The test method that plays them, or the class, as Surefire names it. */
    private static String caller() {
        return StackWalker.getInstance()
            .walk((frames) -> frames.filter((frame) -> frame.getClassName().endsWith("Test"))
                .map((frame) -> frame.getClassName().replaceFirst(".*\\.", "")
                        + (frame.getMethodName().startsWith("<") ? "" : "#" + frame.getMethodName()))
                .reduce((first, last) -> last))
            .orElse("*");
    }

}
