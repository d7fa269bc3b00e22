package io.processhub.internal.store.jdbc;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.util.DigestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Generates each database's complete script and Flyway callback from the parts. With
 * {@code CI} set, they must be up to date.
 */
@Tag("database")
@Tag("upgrades")
class SchemaScriptTest {

    private static final Path RESOURCES = Path.of("src/main/resources/io/processhub");

    @ParameterizedTest
    @ValueSource(strings = { "h2", "postgresql", "mysql", "mariadb" })
    void theCompleteScriptConsistsOfAllParts(String vendor) throws IOException {
        StringBuilder expected = new StringBuilder(
                "-- Creates all ProcessHub tables, or adds what an earlier version lacks. It can be run repeatedly.\n");
        for (String part : List.of("schema", "arbiter", "member", "entity", "transaction", "failure")) {
            String name = part + "-" + vendor.replace("mariadb", "mysql");
            Path file = RESOURCES.resolve("durability/" + name.replace("failure-mysql", "failure-mysql-v2") + ".sql");
            expected.append('\n').append(Files.readString(file).replaceAll("-- Run .* first\\.\n", ""));
        }
        verify("schema/" + vendor + "/R__processhub.sql", expected.toString());
        verify("flyway/" + vendor + "/afterMigrate__processhub.sql",
                "-- A Flyway callback leaves no entry in the history, so a release without this location still starts.\n"
                        + serialized(vendor, expected.toString()));
    }

    /** Flyway and Liquibase compare the checksums of the scripts that they have run. */
    @ParameterizedTest
    @CsvFileSource(resources = "/released/script-checksums.csv")
    void aReleasedScriptKeepsItsPathAndBytes(String name, String md5) throws IOException {
        assertThat(DigestUtils.md5DigestAsHex(new ClassPathResource(name).getContentAsByteArray())).isEqualTo(md5);
    }

    private static String serialized(String vendor, String script) {
        String reason = "-- Flyway does not hold its lock during a callback, and several members may start at once.\n";
        return switch (vendor) {
            case "h2" -> script;
            case "postgresql" -> reason + unlessComplete(script);
            default -> reason + """
                    do get_lock('processhub_schema', 60);
                    -- An existing table causes a note, which Flyway would log as a warning.
                    set @processhub_notes = @@session.sql_notes, session sql_notes = 0;

                    %s
                    set session sql_notes = @processhub_notes, @processhub_notes = null;
                    do release_lock('processhub_schema');
                    """.formatted(script);
        };
    }

    private static String unlessComplete(String script) {
        String names = Pattern.compile("create (?:table|index) if not exists (\\w+)")
            .matcher(script)
            .results()
            .map((name) -> "            '" + name.group(1) + "'")
            .collect(Collectors.joining(",\n"));
        return """
                do $$
                declare
                    original_path text := current_setting('search_path');
                begin
                    perform pg_advisory_xact_lock(hashtext('processhub_schema'));
                    -- Even with "if not exists", the statements need privileges and cause warnings.
                    if (select bool_and(to_regclass(name) is not null) from unnest(array[
                %s]) name)
                        and exists (select from pg_attribute where attrelid = to_regclass('PROCESSHUB_ENTITY') and attname = 'written_at')
                        and exists (select from pg_attribute where attrelid = to_regclass('PROCESSHUB_MESSAGE') and attname = 'last_attempt') then
                        return;
                    end if;
                    -- New tables in an earlier schema of the path would hide the existing ones.
                    perform set_config('search_path', relnamespace::regnamespace::text, true) from pg_class where oid = to_regclass('PROCESSHUB_CHILD');

                %s
                    perform set_config('search_path', original_path, true);
                end $$;
                """
            .formatted(names, script);
    }

    private static void verify(String name, String expected) throws IOException {
        Path script = RESOURCES.resolve(name);
        if (System.getenv("CI") == null) {
            Files.createDirectories(script.getParent());
            Files.writeString(script, expected);
        }
        assertThat(script).as("run SchemaScriptTest locally and commit the result").hasContent(expected);
    }

}
