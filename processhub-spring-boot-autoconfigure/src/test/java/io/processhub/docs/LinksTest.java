package io.processhub.docs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks the references from source files to the manual. {@code .ci/site} checks those
 * within the manual.
 */
@Tag("project")
class LinksTest {

    private static final Pattern HEADING = Pattern.compile("^#+ (.+)$", Pattern.MULTILINE);

    /**
     * Log messages, alerts, scripts and Javadoc name a page by its path from the root.
     */
    @Test
    void everyPageThatASourceFileNamesExists() {
        Pattern page = Pattern.compile("(?<![\\w/])(docs/[\\w/-]+\\.\\w+)(?:#([\\w-]+))?");
        try (Stream<Path> files = Stream
            .of(".ci", "docs/deploy", "benchmarks/src", "sample-app/src", "cluster-tests/src",
                    "processhub-spring-boot-autoconfigure/src/main")
            .flatMap(LinksTest::textFiles)) {
            assertThat(files.flatMap((file) -> page.matcher(Snippet.read(file)).results())).isNotEmpty()
                .filteredOn((link) -> !resolves(link))
                .map(MatchResult::group)
                .isEmpty();
        }
    }

    private static Stream<Path> textFiles(String folder) {
        return Snippet.files(Snippet.ROOT.resolve(folder))
            .filter((file) -> file.getFileName().toString().matches("[^.]*|.*\\.(java|js|json|html|sql|ya?ml)"));
    }

    private static boolean resolves(MatchResult link) {
        Path target = Snippet.ROOT.resolve(link.group(1));
        return Files.exists(target) && (link.group(2) == null || anchors(target).contains(link.group(2)));
    }

    /** Return the anchors that GitHub generates from the headings. */
    private static List<String> anchors(Path document) {
        return HEADING.matcher(Snippet.read(document))
            .results()
            .map((MatchResult heading) -> heading.group(1)
                .toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-'))
            .toList();
    }

}
