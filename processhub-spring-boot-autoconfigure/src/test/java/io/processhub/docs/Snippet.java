package io.processhub.docs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import org.junit.jupiter.api.Named;

import org.springframework.util.function.ThrowingSupplier;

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
        Stream<Path> pages = files(ROOT.resolve("docs")).filter((page) -> page.toString().endsWith(".md")).sorted();
        Stream<String> others = Stream.of("README.md", "CHANGELOG.md", "CONTRIBUTING.md", "sample-app/README.md");
        return Stream.concat(others.map(ROOT::resolve), pages).toList();
    }

    /** Return the regular files in a folder and its subfolders. */
    static Stream<Path> files(Path folder) {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.filter(Files::isRegularFile).toList().stream();
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    static String read(Path file) {
        return ThrowingSupplier.of(() -> Files.readString(file)).get();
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
