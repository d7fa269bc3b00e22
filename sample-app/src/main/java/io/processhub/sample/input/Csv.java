package io.processhub.sample.input;

import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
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
 * A CSV table as exported by spreadsheet applications. Fields may be separated by commas,
 * semicolons, tabs or vertical bars. Columns may be in any order, extra columns are
 * allowed, and a title may precede the header.
 *
 * @param columns the column names, in lower case
 * @param rows the non-empty rows after the header
 */
record Csv(List<String> columns, List<Row> rows) {

    private static final List<Character> SEPARATORS = List.of(',', ';', '\t', '|');

    /** Number of leading records that are searched for the header. */
    private static final int HEADER_SEARCH_LIMIT = 10;

    /**
     * One CSV record.
     *
     * @param line the line on which the record begins, starting at 1
     */
    record Row(int line, List<String> fields) {

        private static Row of(CsvRecord row) {
            // FastCSV replaces the bytes that it cannot decode. UTF-16 that is read as
            // another charset contains NUL characters.
            if (row.getFields().stream().anyMatch((field) -> field.contains("\uFFFD") || field.contains("\0"))) {
                throw new InvalidInputException("line " + row.getStartingLineNumber()
                        + ": wrong encoding. Save the file as \"CSV UTF-8\", or specify its"
                        + " encoding in the Content-Type header, such as text/csv; charset=windows-1252.");
            }
            return new Row((int) row.getStartingLineNumber(), row.getFields().stream().map(String::strip).toList());
        }

        private boolean isEmpty() {
            return this.fields.stream().allMatch(String::isEmpty);
        }

    }

    /**
     * Parse a table.
     * @param charset the charset of a file without a byte order mark
     * @param required the required columns
     * @throws InvalidInputException if the file is not valid in its charset, no header
     * has the required columns, or the text is not valid CSV
     */
    static Csv read(byte[] file, Charset charset, List<String> required) {
        for (char separator : SEPARATORS) {
            Csv table = read(file, charset, separator, required);
            if (table != null) {
                return table;
            }
        }
        throw new InvalidInputException("line 1: '" + firstRow(file, charset)
                + "' (expected: a header with the columns " + String.join(",", required) + ")");
    }

    /** Return the first row for an error message, including its quotes. */
    private static String firstRow(byte[] file, Charset charset) {
        try {
            return CsvReader.builder()
                .detectBomHeader(true)
                .quoteCharacter('\0')
                .ofCsvRecord(new ByteArrayInputStream(file), charset)
                .stream()
                .findFirst()
                .map((row) -> String.join(",", row.getFields()))
                .orElse("");
        }
        catch (CsvParseException ex) {
            // The row exceeds FastCSV's size limits.
            return "";
        }
    }

    private static @Nullable Csv read(byte[] file, Charset charset, char separator, List<String> required) {
        Iterator<CsvRecord> records = CsvReader.builder()
            .fieldSeparator(separator)
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .trimWhitespacesAroundQuotes(true)
            .allowUnclosedQuote(false)
            .detectBomHeader(true)
            .ofCsvRecord(new ByteArrayInputStream(file), charset)
            .iterator();
        try {
            for (int i = 0; i < HEADER_SEARCH_LIMIT && records.hasNext(); i++) {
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
            // Let the caller try the next separator, with which the quoting may be valid.
            return null;
        }
    }

    static void requireOnce(String column, List<String> columns, String place) {
        if (Collections.frequency(columns, column) > 1) {
            throw new InvalidInputException(place + ": duplicate column " + column + ". Remove one of the two.");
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
                    + " (put a quote at both ends of a quoted field, and double any quotes inside it)");
        }
        return Collections.unmodifiableList(rows);
    }

    /** Return the row's value in the given column, or {@code null} if there is none. */
    @Nullable String field(Row row, String column) {
        int place = this.columns.indexOf(column);
        return (place >= 0 && place < row.fields().size()) ? row.fields().get(place) : null;
    }

}
