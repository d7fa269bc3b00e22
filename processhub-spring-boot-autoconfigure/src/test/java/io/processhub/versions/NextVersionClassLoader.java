package io.processhub.versions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import javax.tools.ToolProvider;

import io.processhub.internal.simulation.TransformingClassLoader;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * A class loader that simulates a later version by patching and compiling the current
 * sources. It adds a field to some records, one message type and one command type.
 */
final class NextVersionClassLoader extends TransformingClassLoader {

    private static final Path SOURCES = Path.of("src/main/java/io/processhub");

    private static final Pattern NAMES = Pattern.compile("(\\w+)(?=,|$)");

    private final Path directory;

    private final List<String> changed = new ArrayList<>();

    /**
     * Patch and compile the sources that differ.
     * @param directory the directory for the patched sources and their classes
     */
    NextVersionClassLoader(Path directory) throws IOException {
        this.directory = directory;
        change("internal/protocol/Message.java",
                (source) -> withKind(withField(source, "Hello", "\"from a later version\""), "Message", "News",
                        "String text", "")
                    .replaceFirst("interface Message\\s+permits ", "interface Message permits Message.News, "));
        change("internal/protocol/RegistryCommand.java",
                (source) -> withKind(withField(source, "Create", "\"from a later version\""), "RegistryCommand", "Mark",
                        "ChildKey key", "@Override public ChildRecord apply(ChildRecord current) { return current; }"));
        // Older members would drop the new field, so it stays empty until all members
        // know it.
        change("Claim.java", (source) -> withField(source, "Claim", "\"\""));
        change("internal/hazelcast/wire/TypeNumbers.java", (source) -> source.replaceFirst("ROWS = Map\\s*\\.of\\(",
                "ROWS = Map.of(240, List.of(Message.News.class, RegistryCommand.Mark.class), "));
        compile();
    }

    private void change(String file, UnaryOperator<String> change) throws IOException {
        String source = Files.readString(SOURCES.resolve(file));
        String later = change.apply(source);
        assertThat(later).isNotEqualTo(source);
        Path target = this.directory.resolve(file);
        Files.createDirectories(target.getParent());
        Files.writeString(target, later);
        this.changed.add(target.toString());
    }

    /**
     * Add a field to a record, and a constructor with the old signature for existing
     * callers.
     */
    private static String withField(String source, String record, String value) {
        Matcher found = Pattern.compile("record " + record + "\\(([^)]*)\\)([^{]*)\\{").matcher(source);
        assertThat(found.find()).as(record).isTrue();
        String fields = found.group(1).replaceAll("\\s+", " ");
        String names = NAMES.matcher(fields).results().map((name) -> name.group(1)).collect(Collectors.joining(", "));
        return source.substring(0, found.start()) + "record " + record + "(" + fields + ", String added)"
                + found.group(2) + "{ public " + record + "(" + fields + ") { this(" + names + ", " + value + "); }"
                + source.substring(found.end());
    }

    private static String withKind(String source, String family, String kind, String field, String body) {
        return source.substring(0, source.lastIndexOf('}')) + "record " + kind + "(" + field + ") implements " + family
                + " {" + body + "}}";
    }

    private void compile() {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-implicit:none", "-nowarn", "-d",
                this.directory.toString(), "-cp", System.getProperty("java.class.path")));
        arguments.addAll(this.changed);
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
            .isZero();
    }

    @Override
    protected byte[] read(String name) throws ClassNotFoundException {
        Path compiled = this.directory.resolve(name.replace('.', '/') + ".class");
        try {
            return Files.exists(compiled) ? Files.readAllBytes(compiled) : super.read(name);
        }
        catch (IOException ex) {
            throw new ClassNotFoundException(name, ex);
        }
    }

    @Override
    protected byte[] change(String name, byte[] bytes) {
        return bytes;
    }

}
