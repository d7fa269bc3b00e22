package io.processhub.internal.durability;

import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.stream.Collectors;

/**
 * Columns of a table whose rows have an epoch and a version.
 *
 * @param table its name
 * @param keys columns of its primary key
 * @param types all columns with their types, without lengths: a cast to a length cuts off
 * what is longer
 * @param replaceable condition under which a row gives way to any other of its epoch; it
 * begins with a column
 */
public record Columns(String table, List<String> keys, SequencedMap<String, String> types, String replaceable) {

    /**
     * All columns, separated by commas.
     * @param form what to make of one; its name and its type are the arguments
     */
    String each(String form) {
        return this.types.entrySet().stream().map((column) -> format(form, column)).collect(Collectors.joining(", "));
    }

    /** All columns that are no keys, separated by commas. */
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
