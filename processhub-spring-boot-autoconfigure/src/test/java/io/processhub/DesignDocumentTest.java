package io.processhub;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that the types mentioned in the pages about the design exist. */
@Tag("project")
@Tag("variation")
class DesignDocumentTest {

    /**
     * Matches a type name in backticks, optionally followed by a method call. A name in
     * capitals only is a table or a constant.
     */
    private static final Pattern NAMED = Pattern.compile("`([A-Z]+[a-z]\\w*)(?:\\.\\w+\\([^`]*)?`");

    private static final Pattern DECLARED = Pattern.compile("\\b(?:class|record|interface|enum) ([A-Z]\\w+)");

    @ParameterizedTest
    @ValueSource(strings = { "design", "protocols" })
    void everyTypeMentionedInDesignDocumentExists(String page) throws IOException {
        Set<String> declared = new TreeSet<>();
        try (Stream<Path> files = Files.walk(Path.of("src"))) {
            for (Path file : files.filter((path) -> path.toString().endsWith(".java")).toList()) {
                names(DECLARED, file).forEach(declared::add);
            }
        }
        assertThat(names(NAMED, Path.of("../docs/contributing/" + page + ".md"))).isNotEmpty().isSubsetOf(declared);
    }

    private static List<String> names(Pattern pattern, Path file) throws IOException {
        return pattern.matcher(Files.readString(file)).results().map((MatchResult name) -> name.group(1)).toList();
    }

}
