package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Measures the CPU usage of an idle cluster, with and without the JIT compilers. The
 * latter needs Linux, because {@code ThreadMXBean} hides the compilers' threads.
 */
final class IdleCpu {

    static final String WITHOUT_COMPILER = ", without the compiler";

    /** Long enough to include all periodic work of the members. */
    private static final Duration PERIOD = Duration.ofSeconds(15);

    private IdleCpu() {
    }

    static void measure(BenchCluster cluster, Samples samples, String what) {
        boolean perThread = Files.exists(Path.of("/proc/self/schedstat"));
        long compilersBefore = perThread ? compilerNanos(cluster) : 0;
        long before = cluster.cpu();
        long began = System.nanoTime();
        while (System.nanoTime() - began < PERIOD.toNanos()) {
            LockSupport.parkNanos(began + PERIOD.toNanos() - System.nanoTime());
        }
        long used = cluster.cpu() - before;
        long elapsed = System.nanoTime() - began;
        samples.add(what, "% of a core", 100.0 * used / elapsed);
        if (perThread) {
            long compilers = compilerNanos(cluster) - compilersBefore;
            samples.add(what + WITHOUT_COMPILER, "% of a core", 100.0 * (used - compilers) / elapsed);
        }
    }

    private static long compilerNanos(BenchCluster cluster) {
        long nanos = 0;
        for (MemberProcess member : cluster.members()) {
            try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(member.pid()), "task"))) {
                for (Path thread : threads.filter(IdleCpu::isCompiler).toList()) {
                    nanos += Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ")[0]);
                }
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }
        if (nanos == 0) {
            throw new IllegalStateException("Found no CPU time of HotSpot's compiler threads in /proc");
        }
        return nanos;
    }

    private static boolean isCompiler(Path thread) {
        try {
            // Linux truncates a thread's name to 15 bytes.
            return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1)
                .matches("C[12] CompilerThre\n");
        }
        catch (IOException ex) {
            // The thread has ended, which a member's compiler threads never do.
            return false;
        }
    }

}
