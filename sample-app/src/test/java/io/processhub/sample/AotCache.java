package io.processhub.sample;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.spi.ToolProvider;

import io.processhub.test.FreePorts;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Builds a JDK AOT cache, which cuts the startup time of members by a third. The cache
 * supports only classes from jars, so the classes under test are packaged first.
 */
final class AotCache {

    /** One directory per build, shared by all its test JVMs. */
    private static final Path FOLDER = Path.of("target",
            "quick-start-" + System.getProperty("build.started", "pid" + ProcessHandle.current().pid()));

    private static final List<String> OPTIONS = prepare();

    private AotCache() {
    }

    /** Return the JVM options that select the cache and the class path. */
    static List<String> options() {
        return OPTIONS;
    }

    private static List<String> prepare() {
        try {
            Files.createDirectories(FOLDER);
            Path options = FOLDER.resolve("options");
            try (FileChannel lock = FileChannel.open(FOLDER.resolve("lock"), StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE); FileLock _ = lock.lock()) {
                if (!Files.exists(options)) {
                    String classPath = String.join(":", jars(System.getProperty("java.class.path").split(":")));
                    Path cache = FOLDER.resolve("sample.aot").toAbsolutePath();
                    train(cache, classPath);
                    Files.write(options, List.of("-XX:AOTCache=" + cache, "-cp", classPath));
                }
            }
            return Files.readAllLines(options);
        }
        catch (IOException | InterruptedException ex) {
            throw new IllegalStateException("Failed to build the AOT cache", ex);
        }
    }

    private static List<String> jars(String[] classPath) {
        List<String> jars = new ArrayList<>();
        for (String entry : classPath) {
            jars.add(Files.isDirectory(Path.of(entry)) ? jar(entry, jars.size() + ".jar") : entry);
        }
        return jars;
    }

    private static String jar(String folder, String name) {
        String jar = FOLDER.resolve(name).toAbsolutePath().toString();
        int failed = ToolProvider.findFirst("jar")
            .orElseThrow()
            .run(System.out, System.err, "--create", "--file", jar, "-C", folder, ".");
        assertThat(failed).as("jar of " + folder).isZero();
        return jar;
    }

    /** Perform the training run, which exits once the context has been refreshed. */
    private static void train(Path cache, String classPath) throws IOException, InterruptedException {
        Path log = FOLDER.resolve("start.log");
        List<String> command = new ArrayList<>(SampleJvm.java());
        command.addAll(List.of("-XX:AOTCacheOutput=" + cache, "-Dspring.context.exit=onRefresh", "-cp", classPath,
                Tethered.class.getName(), "--server.port=0", "--sample.directory=" + FOLDER.resolve("data"),
                "--processhub.cluster.port=" + FreePorts.first(10)));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("training run has exited; log:%n%s", Files.readString(log))
            .isTrue();
        assertThat(process.exitValue()).as("exit code; log:%n%s", Files.readString(log)).isZero();
        assertThat(cache).isNotEmptyFile();
    }

}
