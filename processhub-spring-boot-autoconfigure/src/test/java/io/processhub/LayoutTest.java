package io.processhub;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Whether a newcomer finds the way: packages and files that one can take in, and a page
 * for each package that says what is in it.
 */
class LayoutTest {

    private static final Path SOURCES = Path.of("src/main/java");

    private static final Path SAMPLE = Path.of("../sample-app/src/main/java");

    private static final Path BENCHMARKS = Path.of("../benchmarks/src/main/java");

    private static final int MOST_FILES = 30;

    /** So few need no map. */
    private static final int SMALL = 5;

    private static final int MOST_LINES = 350;

    static List<Path> packages() throws IOException {
        return directories(sources(SOURCES, SAMPLE, BENCHMARKS));
    }

    static List<Path> packagesWithMaps() throws IOException {
        return directories(sources(SOURCES, SAMPLE));
    }

    static List<Path> testSources() throws IOException {
        try (Stream<Path> modules = Files.list(Path.of(".."))) {
            return modules.map((module) -> module.resolve("src/test")).filter(Files::isDirectory).sorted().toList();
        }
    }

    private static List<Path> directories(List<Path> files) {
        return files.stream().map(Path::getParent).distinct().sorted().toList();
    }

    private static List<Path> sources(Path... roots) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path root : roots) {
            try (Stream<Path> files = Files.walk(root)) {
                files.filter((file) -> file.toString().endsWith(".java") || file.toString().endsWith(".kt"))
                    .forEach(sources::add);
            }
        }
        return sources;
    }

    static List<Path> classes(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter((file) -> file.toString().endsWith(".java"))
                .filter((file) -> !file.endsWith("package-info.java"))
                .sorted()
                .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("packages")
    void aPackageIsSmall(Path directory) throws IOException {
        // what applications use stays where it was released
        boolean released = directory.equals(SOURCES.resolve("io/processhub"));
        assertThat(classes(directory)).hasSizeLessThan(released ? 60 : MOST_FILES);
    }

    @ParameterizedTest
    @MethodSource("packagesWithMaps")
    void thePageOfAPackageNamesAllThatIsInIt(Path directory) throws IOException {
        if (classes(directory).size() <= SMALL) {
            return;
        }
        String page = Files.readString(directory.resolve("package-info.java"));
        assertThat(classes(directory)).extracting((file) -> file.getFileName().toString().replace(".java", ""))
            .allSatisfy((name) -> assertThat(page).containsPattern("\\{@link " + name + "\\b"));
    }

    @ParameterizedTest
    @MethodSource("packages")
    void aFileIsShort(Path directory) throws IOException {
        assertShort(classes(directory));
    }

    @ParameterizedTest
    @MethodSource("testSources")
    void aFileOfTestsIsShort(Path root) throws IOException {
        assertShort(sources(root));
    }

    private static void assertShort(List<Path> files) throws IOException {
        Map<Path, Integer> tooLong = new TreeMap<>();
        for (Path file : files) {
            int lines = Files.readAllLines(file).size();
            if (lines > MOST_LINES) {
                tooLong.put(file, lines);
            }
        }
        assertThat(tooLong).as("files with more than %d lines", MOST_LINES).isEmpty();
    }

}
