package io.processhub;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** A test with a missing or misspelled tag would silently be left out of a run. */
@Tag("project")
class TestTagsTest {

    private static final Pattern TAG = Pattern.compile("@Tag\\(\"([^\"]+)\"\\)");

    private static final List<String> TIERS = List.of("variation", "extended", "root", "long", "scaled", "weekly");

    @Test
    void eachTestClassNamesItsFeaturesAndItsLongForm() throws IOException {
        String guide = Files.readString(Path.of("..", "CONTRIBUTING.md"));
        try (Stream<Path> files = Files.walk(Path.of("src/test/java/io"))) {
            assertThat(files.filter((file) -> file.toString().endsWith("Test.java"))).isNotEmpty()
                .allSatisfy((file) -> {
                    String source = Files.readString(file);
                    List<String> tags = TAG.matcher(source).results().map((tag) -> tag.group(1)).toList();
                    assertThat(tags).as("tags that CONTRIBUTING.md must list")
                        .allMatch((tag) -> guide.contains("`" + tag + "`"));
                    boolean inheritsTags = Pattern.compile("class \\w+Test extends").matcher(source).find();
                    if (!inheritsTags) {
                        assertThat(tags).as("a feature's tag").anyMatch((tag) -> !TIERS.contains(tag));
                        if (Pattern.compile("\\b(LongRun|Seeds)\\.").matcher(source).find()
                                && !file.getParent().endsWith("simulation")) {
                            assertThat(tags).containsAnyOf("scaled", "long");
                        }
                    }
                });
        }
    }

}
