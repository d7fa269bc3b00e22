package io.processhub.internal.simulation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Searches for a seed with which the simulation detects an injected bug. To save time,
 * the search starts at the seed that detected the bug previously. {@code .ci/seeds}
 * updates those seeds.
 */
final class DetectingSeeds {

    private static final Path FILE = Path.of("src/test/resources/detecting-seeds.txt");

    private DetectingSeeds() {
    }

    /** Assert that a seed below the limit detects a {@link Bug} or {@link Mutant}. */
    static void assertDetected(Enum<?> bug, long limit, Run run) throws Exception {
        String name = bug.getDeclaringClass().getSimpleName() + "." + bug.name();
        long first = read().getOrDefault(name, 0L);
        for (long i = 0; i < limit; i++) {
            long seed = (first + i) % limit;
            if (run.detects(seed)) {
                System.out.println(name + " found by seed " + seed + " after " + i + " other seeds");
                if (i > 0 && Boolean.getBoolean("processhub.refresh-seeds")) {
                    write(name, seed);
                }
                return;
            }
        }
        throw new AssertionError("No seed below " + limit + " detects " + name);
    }

    private static synchronized Map<String, Long> read() throws IOException {
        Map<String, Long> seeds = new TreeMap<>();
        for (String line : Files.readAllLines(FILE)) {
            String[] parts = line.split("=");
            seeds.put(parts[0], Long.valueOf(parts[1]));
        }
        return seeds;
    }

    private static synchronized void write(String name, long seed) throws IOException {
        Map<String, Long> seeds = read();
        seeds.put(name, seed);
        Files.write(FILE, seeds.entrySet().stream().map((entry) -> entry.getKey() + "=" + entry.getValue()).toList());
    }

    /** A simulation run that contains the bug. */
    interface Run {

        boolean detects(long seed) throws ReflectiveOperationException;

    }

}
