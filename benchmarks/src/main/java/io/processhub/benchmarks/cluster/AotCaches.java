package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.spi.ToolProvider;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;

/** Trains the JDK's AOT caches on first use, and deletes them when this JVM exits. */
final class AotCaches {

    private static final int TRAINING_CHILDREN = 10_000;

    private static final Map<String, Path> CACHES = new HashMap<>();

    private static final Map<String, String> JARS = new ConcurrentHashMap<>();

    private AotCaches() {
    }

    /** Return whether the option {@code aot} adds runs with a cache. */
    static boolean areRequested(Options options) {
        return switch (options.text("aot")) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new IllegalArgumentException("aot: " + options.text("aot") + " (expected: true or false)");
        };
    }

    /** Return the JVM flags with which a member uses the subject's cache. */
    static synchronized List<String> flags(Settings settings, Subject subject) throws IOException {
        // A cache is valid only for the flags of its training run.
        String key = subject.name() + " " + settings.jvm();
        Path cache = CACHES.get(key);
        if (cache == null) {
            cache = train(settings, subject);
            CACHES.put(key, cache);
        }
        // In the default mode, the JVM would continue without a cache that it rejects.
        return List.of("-XX:AOTMode=on", "-XX:AOTCache=" + cache);
    }

    private static Path train(Settings settings, Subject subject) throws IOException {
        System.out.println("Training the AOT cache of " + subject.name());
        Path cache = temporaryFile("member.aot");
        List<String> flags = new ArrayList<>(
                List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching", "-XX:AOTCacheOutput=" + cache));
        try (BenchCluster cluster = new BenchCluster(settings, subject.withoutCache())) {
            if (subject.isHub()) {
                flags.add("-Dspring.context.exit=onRefresh");
                cluster.launchWith(flags).finish();
            }
            else {
                cluster.add(List.of(cluster.launchWith(flags)));
                cluster.add(2);
                runPhases(cluster);
                cluster.first().finish();
            }
        }
        if (!Files.exists(cache)) {
            throw new IllegalStateException("The training run of " + subject.name() + " created no AOT cache");
        }
        return cache;
    }

    /** Take a peer's first member through the measured phases. */
    private static void runPhases(BenchCluster cluster) throws IOException {
        Samples discarded = new Samples(Report.in(cluster.settings().logs(), false), "training", TRAINING_CHILDREN);
        new Starts(cluster, discarded).start("for what follows");
        cluster.all("ask remote " + TRAINING_CHILDREN + " 4 2000");
        Changes changes = new Changes(cluster, discarded);
        if (cluster.subject().phases().contains("join")) {
            changes.joinAndLeave();
        }
        changes.kill(2, "first");
        cluster.first().ask("leave");
    }

    /** Return a class path entry as a jar, because a cache supports no directories. */
    static String asJar(String entry) {
        return Files.isDirectory(Path.of(entry)) ? JARS.computeIfAbsent(entry, AotCaches::pack) : entry;
    }

    private static String pack(String directory) {
        String jar = temporaryFile("classes.jar").toString();
        int status = ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(System.out, System.err, "--create", "--file", jar, "-C", directory, ".");
        if (status != 0) {
            throw new IllegalStateException("Failed to create a jar from " + directory);
        }
        return jar;
    }

    private static Path temporaryFile(String name) {
        try {
            Path directory = Files.createTempDirectory("benchmark-aot");
            Path file = directory.resolve(name);
            directory.toFile().deleteOnExit();
            file.toFile().deleteOnExit();
            return file;
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

}
