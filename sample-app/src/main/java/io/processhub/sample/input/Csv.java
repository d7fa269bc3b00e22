package io.processhub.sample.input;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import org.jspecify.annotations.Nullable;
import org.springframework.core.NestedExceptionUtils;

/**
 * A table as spreadsheets save it: with commas, semicolons, tabs or bars between fields,
 * columns in any order, perhaps others beside them, and a title above.
 *
 * @param columns names of the header, in lower case
 * @param rows what follows it; empty ones are left out
 */
record Csv(List<String> columns, List<Row> rows) {

    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    /** Records among which the header is. */
    private static final int TOP = 10;

    /**
     * One record.
     *
     * @param line number of the line where it begins, from 1
     */
    record Row(int line, List<String> fields) {

        private static Row of(CsvRecord row) {
            return new Row((int) row.getStartingLineNumber(), row.getFields().stream().map(String::strip).toList());
        }

        private boolean isEmpty() {
            return this.fields.stream().allMatch(String::isEmpty);
        }

    }

    /**
     * Reads a table.
     * @param required columns that it must have
     * @throws InvalidInputException if it has no such header, or is no CSV; names the
     * line
     */
    static Csv read(String text, List<String> required) {
        for (char separator : SEPARATORS) {
            Csv table = read(text, separator, required);
            if (table != null) {
                return table;
            }
        }
        throw new InvalidInputException("line 1: '" + text.lines().findFirst().orElse("")
                + "' (expected: a header with the columns " + String.join(",", required) + ")");
    }

    private static @Nullable Csv read(String text, char separator, List<String> required) {
        Iterator<CsvRecord> records = CsvReader.builder()
            .fieldSeparator(separator)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .trimWhitespacesAroundQuotes(true)
            .allowUnclosedQuote(false)
            .ofCsvRecord(text)
            .iterator();
        try {
            for (int i = 0; i < TOP && records.hasNext(); i++) {
                Row header = Row.of(records.next());
                List<String> columns = header.fields().stream().map((name) -> name.toLowerCase(Locale.ROOT)).toList();
                if (columns.containsAll(required)) {
                    required.forEach((column) -> requireOnce(column, columns, "line " + header.line()));
                    return new Csv(columns, rows(records, header.line()));
                }
            }
            return null;
        }
        catch (CsvParseException ex) {
            // with another separator its quotes may be where they belong
            return null;
        }
    }

    static void requireOnce(String column, List<String> columns, String place) {
        if (Collections.frequency(columns, column) > 1) {
            throw new InvalidInputException(place + ": several columns " + column + " (expected: one)");
        }
    }

    private static List<Row> rows(Iterator<CsvRecord> records, int header) {
        List<Row> rows = new ArrayList<>();
        try {
            records.forEachRemaining((record) -> {
                Row row = Row.of(record);
                if (!row.isEmpty()) {
                    rows.add(row);
                }
            });
        }
        catch (CsvParseException ex) {
            throw new InvalidInputException("after line " + (rows.isEmpty() ? header : rows.getLast().line()) + ": "
                    + NestedExceptionUtils.getMostSpecificCause(ex).getMessage()
                    + " (expected: a quote at both ends of a field, and two for each within it)");
        }
        return Collections.unmodifiableList(rows);
    }

    /** What a row has in a column; null if there is nothing. */
    @Nullable String field(Row row, String column) {
        int place = this.columns.indexOf(column);
        return (place >= 0 && place < row.fields().size()) ? row.fields().get(place) : null;
    }

}
