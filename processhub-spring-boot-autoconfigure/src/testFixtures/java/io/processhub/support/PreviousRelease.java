package io.processhub.support;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import io.processhub.ProcessHubTemplate;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Builds an earlier version of the library from the Git history, and caches it in
 * {@code ~/.cache/processhub}. It uses that version's Maven build, because most modules
 * lack the library's optional dependencies.
 */
public final class PreviousRelease {

    /** The latest release, whose members must work beside those of this version. */
    public static final String COMMIT = "72989c54";

    private static final String SCRIPT = """
            rm -rf "$1/source" && mkdir -p "$1/source"
            git -C .. archive -o "$1/source.tar" "$2"
            cd "$1/source" && tar -xf ../source.tar
            JAVA_HOME="$3" ./mvnw -B -q -pl "$4" -am process-classes </dev/null
            mv "$4/target/classes" ..
            cd .. && rm -rf source source.tar
            """;

    private PreviousRelease() {
    }

    /**
     * Return the class directory of the library at a commit. A shallow clone lacks it.
     */
    public static Path build(String commit) throws IOException {
        return build(commit, "processhub-spring-boot-autoconfigure", "release-");
    }

    /** Return the class directory of the sample application at a commit. */
    public static Path buildSample(String commit) throws IOException {
        return build(commit, "sample-app", "sample-");
    }

    private static synchronized Path build(String commit, String module, String prefix) throws IOException {
        Path directory = Path.of(System.getProperty("user.home"), ".cache", "processhub", prefix + commit);
        Path classes = directory.resolve("classes");
        Files.createDirectories(directory);
        try (FileChannel lock = FileChannel.open(directory.resolve("lock"), CREATE, WRITE); FileLock _ = lock.lock()) {
            if (Files.exists(classes)) {
                return classes.toRealPath();
            }
            Process shell = new ProcessBuilder("sh", "-e", "-c", SCRIPT, "sh", directory.toString(), commit,
                    System.getProperty("java.home"), module)
                .redirectErrorStream(true)
                .start();
            String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (shell.onExit().join().exitValue() != 0) {
                throw new IOException("Failed to build commit " + commit + ": " + output);
            }
        }
        return classes.toRealPath();
    }

    /** Return the location of the library under test. */
    public static Path current() {
        return locationOf(ProcessHubTemplate.class);
    }

    private static Path locationOf(Class<?> type) {
        return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /** Return a class path with the given library in place of the current one. */
    public static List<String> replaceIn(List<String> classPath, Path library) {
        return replaceIn(classPath, ProcessHubTemplate.class, library);
    }

    /** Return a class path with other classes in place of the entry that has a class. */
    public static List<String> replaceIn(List<String> classPath, Class<?> type, Path classes) {
        Path current = locationOf(type);
        return classPath.stream().map((entry) -> Path.of(entry).equals(current) ? classes.toString() : entry).toList();
    }

}
