package io.processhub.internal.store.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Generates each database's complete script from its parts. With {@code CI} set, the
 * script must be up to date.
 */
class SchemaScriptTest {

    private static final Path RESOURCES = Path.of("src/main/resources/io/processhub");

    @ParameterizedTest
    @ValueSource(strings = { "h2", "postgresql", "mysql", "mariadb" })
    void theCompleteScriptConsistsOfAllParts(String vendor) throws IOException {
        StringBuilder expected = new StringBuilder(
                "-- Creates all ProcessHub tables, or adds what an earlier version lacks. It can be run repeatedly.\n");
        for (String part : List.of("schema", "arbiter", "member", "entity", "transaction")) {
            Path file = RESOURCES.resolve("durability/" + part + "-" + vendor.replace("mariadb", "mysql") + ".sql");
            expected.append('\n').append(Files.readString(file).replaceAll("-- Run .* first\\.\n", ""));
        }
        Path script = RESOURCES.resolve("schema/" + vendor + "/R__processhub.sql");
        if (System.getenv("CI") == null) {
            Files.writeString(script, expected);
        }
        assertThat(script).as("run SchemaScriptTest locally and commit the result").hasContent(expected.toString());
    }

}
