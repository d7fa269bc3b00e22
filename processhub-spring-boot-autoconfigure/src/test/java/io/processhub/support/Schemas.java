package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.SchemaCheck;

import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/**
 * Loads the dumps of earlier versions, and runs the schema script as an operator does.
 */
public final class Schemas {

    private Schemas() {
    }

    /** Return the documented path of a database's script. */
    public static String script(DataSource database) {
        return "io/processhub/schema/" + vendor(database) + "/R__processhub.sql";
    }

    public static void runScript(DataSource database) {
        new ResourceDatabasePopulator(new ClassPathResource(script(database))).execute(database);
    }

    /** Load a dump into an empty database of the vendor that wrote it. */
    public static void restore(String release, DataSource database) {
        try {
            new JdbcTemplate(database)
                .execute(new ClassPathResource("released/durable-" + vendor(database) + "-" + release + ".sql")
                    .getContentAsString(StandardCharsets.UTF_8));
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private static String vendor(DataSource database) {
        return SchemaCheck.dialectOf(database).vendor();
    }

}
