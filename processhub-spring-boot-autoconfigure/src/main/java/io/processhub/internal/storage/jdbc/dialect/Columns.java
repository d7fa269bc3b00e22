package io.processhub.internal.storage.jdbc.dialect;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * The columns of a table whose rows have an epoch and a version.
 *
 * @param table the table name
 * @param keys the primary key columns
 * @param types the SQL type of each column; the types have no length, because a cast to a
 * length would truncate longer values
 * @param replaceable the condition under which any row of the same epoch may replace a
 * stored row; it must start with a column name
 */
public record Columns(String table, List<String> keys, SequencedMap<String, String> types, String replaceable) {

    /**
     * Describe a table.
     * @param definitions the name and type of each column, separated by commas
     */
    public static Columns of(String table, List<String> keys, String definitions, String replaceable) {
        SequencedMap<String, String> types = new LinkedHashMap<>();
        for (String definition : definitions.split(", ", -1)) {
            int space = definition.indexOf(' ');
            types.put(definition.substring(0, space), definition.substring(space + 1));
        }
        return new Columns(table, keys, types, replaceable);
    }

    public List<String> names() {
        return List.copyOf(this.types.keySet());
    }

    /**
     * Return all columns as a comma-separated list.
     * @param form the format of each column, with its name and type as arguments
     */
    String each(String form) {
        return this.types.entrySet().stream().map((column) -> format(form, column)).collect(Collectors.joining(", "));
    }

    /** Return the non-key columns as a comma-separated list. */
    String others(String form) {
        return this.types.entrySet()
            .stream()
            .filter((column) -> !this.keys.contains(column.getKey()))
            .map((column) -> format(form, column))
            .collect(Collectors.joining(", "));
    }

    private static String format(String form, Map.Entry<String, String> column) {
        return form.formatted(column.getKey(), column.getValue());
    }

    /**
     * Return the condition under which the stored row may be replaced.
     * @param stored the format that refers to a column of the stored row
     * @param written the format that refers to a column of the new row
     */
    String notNewer(String stored, String written) {
        return "(%1$s < %2$s or %1$s = %2$s and (%3$s <= %4$s or %5$s))".formatted(stored.formatted("epoch"),
                written.formatted("epoch"), stored.formatted("version"), written.formatted("version"),
                stored.formatted(this.replaceable));
    }

}
