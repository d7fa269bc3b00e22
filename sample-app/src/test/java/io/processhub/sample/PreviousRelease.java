package io.processhub.sample;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ProcessHubTemplate;

/**
 * Builds an earlier version of the library from the Git history, and caches it in
 * {@code target}. It uses that version's Maven build, because the sample lacks the
 * library's optional dependencies.
 */
final class PreviousRelease {

    private static final String MODULE = "processhub-spring-boot-autoconfigure";

    private PreviousRelease() {
    }

    /**
     * Return the class directory of the library at a commit. A shallow clone lacks it.
     */
    static Path build(String commit) throws IOException {
        Path directory = Path.of("target", "release-" + commit).toAbsolutePath();
        Path classes = directory.resolve("classes");
        if (!Files.exists(classes)) {
            Shell.run(List.of("rm -rf '" + directory + "'", "mkdir -p '" + directory + "/source'",
                    "git -C .. archive -o '" + directory + "/source.tar' " + commit, "cd '" + directory + "/source'",
                    "tar -xf ../source.tar",
                    "JAVA_HOME='" + System.getProperty("java.home") + "' ./mvnw -B -q -pl " + MODULE
                            + " process-classes </dev/null",
                    "mv " + MODULE + "/target/classes ..", "cd ..", "rm -rf source source.tar"));
        }
        return classes.toRealPath();
    }

    /** Return the location of the library under test. */
    static Path current() throws URISyntaxException {
        return Path.of(ProcessHubTemplate.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    }

    /** Return the class path of the tests with the given library in place of theirs. */
    static String classPathWith(Path library) throws URISyntaxException {
        Path current = current();
        return Stream.of(SampleJvm.CLASS_PATH.split(File.pathSeparator))
            .map((entry) -> Path.of(entry).equals(current) ? library.toString() : entry)
            .collect(Collectors.joining(File.pathSeparator));
    }

}
