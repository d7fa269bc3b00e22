package io.processhub.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Named;

/**
 * A fenced code block in a document.
 *
 * @param place the document and line number
 * @param language the language after the opening fence
 * @param text the content of the block
 */
record Snippet(String place, String language, String text) {

    static final Path ROOT = Path.of("..");

    private static final Pattern BLOCK = Pattern.compile("^```(\\S*)\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);

    /** Return all documents for users and contributors. */
    static List<Path> documents() {
        try (Stream<Path> pages = Files.walk(ROOT.resolve("docs"))) {
            return Stream
                .concat(Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "sample-app/README.md")
                    .map(ROOT::resolve), pages.filter((page) -> page.toString().endsWith(".md")).sorted())
                .toList();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    static String read(Path file) {
        try {
            return Files.readString(file);
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    static Stream<Snippet> all() {
        return documents().stream().flatMap(Snippet::in);
    }

    /** Return all snippets in the given language, named by their location. */
    static List<Named<Snippet>> all(String language) {
        return all().filter((snippet) -> snippet.language.equals(language))
            .map((snippet) -> Named.of(snippet.place, snippet))
            .toList();
    }

    private static Stream<Snippet> in(Path document) {
        String content = read(document);
        return BLOCK.matcher(content)
            .results()
            .map((block) -> new Snippet(
                    ROOT.relativize(document) + ":" + content.substring(0, block.start()).lines().count(),
                    block.group(1), block.group(2)));
    }

}
