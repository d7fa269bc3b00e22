package io.processhub.docs;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that every code snippet in the documentation is part of a source file that the
 * build compiles. Write the code first, for example in {@code io.processhub.examples},
 * and then copy the relevant part. Whitespace and line comments may differ, and a line
 * containing only {@code …} marks an omission.
 */
@Tag("project")
class SnippetsTest {

    private static final Pattern COMMENT_OR_SPACE = Pattern.compile("//.*|\\s+");

    private static final Pattern LEFT_OUT = Pattern.compile("^\\s*…\\s*$", Pattern.MULTILINE);

    /** Matches every version except that of the example application. */
    private static final Pattern VERSION = Pattern.compile("version>(?!1\\.0<)([\\w.-]+)</");

    private static final List<String> LANGUAGES = List.of("java", "kotlin", "sql", "yaml", "xml", "bash", "text",
            "mermaid");

    private static final List<String> SOURCES = sources();

    private static List<String> sources() {
        return Snippet.files(Snippet.ROOT)
            .filter((file) -> file.toString()
                .matches(".*/(src/(main|test|testFixtures)/(java/.*\\.java|kotlin/.*\\.kt)|build\\.gradle\\.kts)"))
            .map((file) -> normalize(Snippet.read(file)))
            .toList();
    }

    private static String normalize(String code) {
        return COMMENT_OR_SPACE.matcher(code).replaceAll("");
    }

    static List<Named<Snippet>> code() {
        return Stream.of("java", "kotlin", "sql").flatMap((language) -> Snippet.all(language).stream()).toList();
    }

    @ParameterizedTest
    @MethodSource("code")
    void snippetIsPartOfSourceFile(Snippet snippet) {
        List<String> parts = LEFT_OUT.splitAsStream(snippet.text()).map(SnippetsTest::normalize).toList();
        assertThat(SOURCES).as("a source file that contains: %s", snippet.text())
            .anyMatch((source) -> contains(source, parts));
    }

    private static boolean contains(String source, List<String> parts) {
        int from = 0;
        for (String part : parts) {
            int at = source.indexOf(part, from);
            if (at < 0) {
                return false;
            }
            from = at + part.length();
        }
        return true;
    }

    /** The versions in the documented POM snippets must be those that the build uses. */
    @Test
    void documentedVersionsMatchBuild() {
        String build = Snippet.read(Snippet.ROOT.resolve("pom.xml"));
        assertThat(Snippet.all()
            .filter((snippet) -> snippet.language().equals("xml"))
            .flatMap((snippet) -> VERSION.matcher(snippet.text()).results())
            .map((version) -> version.group(1))).isNotEmpty()
            .allSatisfy((version) -> assertThat(build).contains(">" + version + "<"));
    }

    /** A snippet without a known language would escape all checks. */
    @Test
    void everySnippetDeclaresKnownLanguage() {
        assertThat(Snippet.all().filter((snippet) -> !LANGUAGES.contains(snippet.language())).map(Snippet::place))
            .isEmpty();
    }

}
