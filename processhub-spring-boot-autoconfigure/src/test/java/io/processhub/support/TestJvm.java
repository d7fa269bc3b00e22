package io.processhub.support;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts separate JVMs with the test class path. */
public final class TestJvm {

    private TestJvm() {
    }

    /**
     * Run a main class in a new JVM.
     * @param options the JVM options
     * @param classPath entries to put before the test class path
     * @param log the file that receives the JVM's output
     */
    public static Process start(Class<?> main, List<String> options, List<Path> classPath, Path log,
            List<String> arguments) throws IOException {
        return builder(main, options, classPath, log, arguments).start();
    }

    /**
     * Prepare the process that {@link #start} runs, so that its environment can be
     * changed.
     */
    static ProcessBuilder builder(Class<?> main, List<String> options, List<Path> classPath, Path log,
            List<String> arguments) {
        return withClassPath(main, options,
                Stream.concat(classPath.stream().map(Path::toString), classPath().stream()).toList(), log, arguments);
    }

    public static List<String> classPath() {
        // No member JVM uses Kotlin, and loading it would delay the first call by
        // seconds.
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter((entry) -> !new File(entry).getName().contains("kotlin"))
            .toList();
    }

    static ProcessBuilder withClassPath(Class<?> main, List<String> options, List<String> path, Path log,
            List<String> arguments) {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xmx256m", "-Xms256m",
                        "-XX:MetaspaceSize=256m", "-XX:+IgnoreUnrecognizedVMOptions", "-XX:+UseTransparentHugePages",
                        "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                        // Members with different partition counts cannot join each other.
                        "-Dhazelcast.partition.count=" + Integer.getInteger("hazelcast.partition.count", 271)));
        if (System.getProperty("processhub.long") != null) {
            command.add("-Dprocesshub.long=" + System.getProperty("processhub.long"));
        }
        command.addAll(options);
        command.addAll(List.of("-cp", String.join(File.pathSeparator, path), main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    }

}
