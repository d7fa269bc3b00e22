package io.processhub.sample;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.TestJvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Builds a JDK AOT cache, which cuts the startup time of members by a third. The cache
 * supports only classes from jars, so the classes under test are packaged first.
 */
final class AotCache {

    /** One directory per build, shared by all its test JVMs. */
    private static final Path FOLDER = Path.of("target",
            "quick-start-" + System.getProperty("build.started", "pid" + ProcessHandle.current().pid()));

    private static final Path CACHE = FOLDER.resolve("sample.aot").toAbsolutePath();

    private static final List<String> CLASS_PATH = prepare();

    private AotCache() {
    }

    /**
     * Prepare a JVM that uses the cache. It has Hazelcast's default number of partitions,
     * instead of the small one of the tests.
     */
    static TestJvm.Builder jvm(Class<?> main) {
        return jvm(main, CLASS_PATH).options("-XX:AOTCache=" + CACHE);
    }

    /**
     * Train a cache as the Compose file does, and return a factory of production JVMs
     * that fail if they cannot use it.
     */
    static Supplier<TestJvm.Builder> trainForProduction(Class<?> main) throws IOException {
        Path folder = Files.createTempDirectory(FOLDER, "production").toAbsolutePath();
        Path cache = folder.resolve("sample.aot");
        try (TestJvm training = TenantDeployment.productionJvm(SampleApplication.class)
            .classPath(CLASS_PATH)
            .options("-XX:+UnlockDiagnosticVMOptions", "-XX:-AOTAdapterCaching", "-XX:AOTCacheOutput=" + cache,
                    "-Dspring.context.exit=onRefresh")
            .start("server.port=0", "sample.directory=" + folder.resolve("data"),
                    "processhub.cluster.port=" + FreePorts.first(10),
                    "processhub.partition-tolerance.strategy=majority-quorum")) {
            await().atMost(Duration.ofMinutes(5)).until(() -> !training.isAlive());
            assertThat(training.exitCode()).withFailMessage(training::ending).isZero();
        }
        assertLoadsInSmallContainer(cache);
        return () -> TenantDeployment.productionJvm(main)
            .classPath(CLASS_PATH)
            .options("-XX:AOTCache=" + cache, "-XX:AOTMode=on");
    }

    /** A small container has the serial collector, and a tiny initial heap by default. */
    private static void assertLoadsInSmallContainer(Path cache) throws IOException {
        String[] flags = Pattern.compile("(?<= )-X\\S+")
            .matcher(Files.readString(Path.of("../docs/deploy/compose.yaml")))
            .results()
            .map(MatchResult::group)
            .toArray(String[]::new);
        try (TestJvm jvm = TestJvm.of(SampleApplication.class)
            .untuned()
            .classPath(CLASS_PATH)
            .options(flags)
            .options("-XX:MaxRAM=512m", "-XX:+UseSerialGC", "-XX:AOTCache=" + cache, "-XX:AOTMode=on", "--dry-run")
            .start()) {
            assertThat(jvm.exitCode()).withFailMessage(jvm::ending).isZero();
        }
    }

    private static TestJvm.Builder jvm(Class<?> main, List<String> classPath) {
        return TestJvm.of(main)
            .classPath(classPath)
            .options("-XX:+ExitOnOutOfMemoryError", "-Dhazelcast.partition.count=271");
    }

    private static List<String> prepare() {
        try {
            Files.createDirectories(FOLDER);
            Path entries = FOLDER.resolve("class-path");
            try (FileChannel lock = FileChannel.open(FOLDER.resolve("lock"), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE); FileLock _ = lock.lock()) {
                if (!Files.exists(entries)) {
                    List<String> classPath = TestJvm.classPath().stream().map(AotCache::jar).toList();
                    train(classPath);
                    Files.write(entries, classPath);
                }
            }
            return Files.readAllLines(entries);
        }
        catch (IOException ex) {
            throw new IllegalStateException("Failed to build the AOT cache", ex);
        }
    }

    private static String jar(String entry) {
        if (!Files.isDirectory(Path.of(entry))) {
            return entry;
        }
        String jar = FOLDER.resolve(TestJvm.classPath().indexOf(entry) + ".jar").toAbsolutePath().toString();
        int failed = ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(System.out, System.err, "--create", "--file", jar, "-C", entry, ".");
        assertThat(failed).as("jar of " + entry).isZero();
        return jar;
    }

    /** Perform the training run, which exits once the context has been refreshed. */
    private static void train(List<String> classPath) throws IOException {
        try (TestJvm training = jvm(SampleApplication.class, classPath)
            .options("-XX:AOTCacheOutput=" + CACHE, "-Dspring.context.exit=onRefresh")
            .start("server.port=0", "sample.directory=" + FOLDER.resolve("data"),
                    "processhub.cluster.port=" + FreePorts.first(10))) {
            assertThat(training.exitCode()).withFailMessage(training::ending).isZero();
        }
        assertThat(CACHE).isNotEmptyFile();
    }

}
