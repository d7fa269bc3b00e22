package io.processhub.support;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

import org.jspecify.annotations.Nullable;

/**
 * Provides the random seeds for tests that must pass with any seed. Every regular build
 * uses the same few seeds, so a failure is caused by the change under test. {@code
 * .ci/long} uses many new seeds, and {@code -Dprocesshub.seed=42} replays a single one. A
 * failure message includes the full replay command.
 * <p>
 * Statistical tests over a fixed sample, golden files, filler data and searches for
 * deliberately injected bugs use fixed seeds that these properties do not affect. A
 * comment at each such seed gives the reason.
 */
public final class Seeds {

    /** The single seed to replay, or {@code null} to run the usual range. */
    private static final @Nullable Long ONLY = Long.getLong("processhub.seed");

    /**
     * The offset added to each seed, so that a long run uses different seeds than a
     * regular build.
     */
    private static final long FIRST = Long.getLong("processhub.first-seed", 0);

    private Seeds() {
    }

    /** Return the seed for a test that needs only one, and print the replay command. */
    public static long one() {
        long seed = (ONLY != null) ? ONLY : 1 + FIRST;
        System.out.println(replay(caller(), seed));
        return seed;
    }

    /** Return the number of seeds to run, given the number for {@code .ci/run}. */
    public static long count(int inEachBuild) {
        return (ONLY != null) ? 1
                : Math.ceilDiv((long) inEachBuild * LongRun.times(), DefaultBuild.isRunning() ? 6 : 1);
    }

    /** Run a scenario once per seed. The long run executes the seeds in parallel. */
    public static void run(int inEachBuild, LongConsumer scenario) {
        sum(inEachBuild, (seed) -> {
            scenario.accept(seed);
            return 0;
        });
    }

    /**
     * Like {@link #run}, but continue after a failure.
     * @return the first line of each failure with its replay command; the output has the
     * rest
     */
    public static List<String> failures(int inEachBuild, LongConsumer scenario) {
        String test = caller();
        Map<Long, String> failures = new ConcurrentSkipListMap<>();
        run(inEachBuild, (seed) -> {
            try {
                scenario.accept(seed);
            }
            catch (AssertionError | RuntimeException ex) {
                ex.printStackTrace(System.out);
                failures.put(seed,
                        ex.toString().lines().findFirst().orElseThrow() + System.lineSeparator() + replay(test, seed));
            }
        });
        return List.copyOf(failures.values());
    }

    /** Run a scenario once per seed and return the sum of the results. */
    public static long sum(int inEachBuild, LongUnaryOperator scenario) {
        String test = caller();
        LongStream seeds = (ONLY != null) ? LongStream.of(ONLY) : LongStream.range(FIRST, FIRST + count(inEachBuild));
        try {
            return ((LongRun.times() > 1) ? seeds.parallel() : seeds).map((seed) -> run(test, seed, scenario)).sum();
        }
        catch (AssertionError ex) {
            // A parallel stream wraps a failure from another thread in an error without a
            // message.
            throw (ex.getMessage() == null && ex.getCause() instanceof AssertionError cause) ? cause : ex;
        }
    }

    private static long run(String test, long seed, LongUnaryOperator scenario) {
        try {
            return scenario.applyAsLong(seed);
        }
        catch (AssertionError | RuntimeException ex) {
            throw new AssertionError(ex.getMessage() + System.lineSeparator() + replay(test, seed), ex);
        }
    }

    private static String replay(String test, long seed) {
        return "To replay it: ./mvnw test -pl processhub-spring-boot-autoconfigure -Dtest=" + test
                + " -DexcludedGroups=none -Dprocesshub.seed=" + seed;
    }

    /**
     * Return the calling test method or class in the format of Surefire's {@code -Dtest}.
     */
    private static String caller() {
        return StackWalker.getInstance()
            .walk((frames) -> frames.filter((frame) -> frame.getClassName().endsWith("Test"))
                .map((frame) -> frame.getClassName().replaceFirst(".*\\.", "")
                        + (frame.getMethodName().startsWith("<") ? "" : "#" + frame.getMethodName()))
                .reduce((first, last) -> last))
            .orElse("*");
    }

}
