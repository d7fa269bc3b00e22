package io.processhub.sample.input;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;

import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.CsvRecord;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import org.jspecify.annotations.Nullable;

import org.springframework.core.NestedExceptionUtils;
import org.springframework.util.StringUtils;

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

    private static final int MAX_QUOTED_LENGTH = 200;

    private static final char BYTE_ORDER_MARK = '\uFEFF';

    /**
     * How a ZIP archive such as an .xlsx or .ods file begins, and how an .xls file does.
     */
    private static final Set<String> WORKBOOK_SIGNATURES = Set.of("504b0304", "d0cf11e0");

    private static final int SIGNATURE_BYTES = 4;

    /**
     * One CSV record.
     *
     * @param line the line on which the record begins, starting at 1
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
     * Parse a table.
     * @param required the required columns
     * @throws InvalidInputException if the file is not text in its charset, no header has
     * the required columns, or the text is not valid CSV
     */
    static Csv read(byte[] file, Charset charset, List<String> required) {
        if (WORKBOOK_SIGNATURES.contains(HexFormat.of().formatHex(file, 0, Math.min(file.length, SIGNATURE_BYTES)))) {
            throw new InvalidInputException("The file is a workbook or an archive, not a CSV file."
                    + " Save the sheet as \"CSV UTF-8\", and import that file.");
        }
        String text = StringUtils.trimLeadingCharacter(decode(file, charset), BYTE_ORDER_MARK);
        for (char separator : SEPARATORS) {
            Csv table = read(text, separator, required);
            if (table != null) {
                return table;
            }
        }
        List<String> lines = text.lines().limit(HEADER_SEARCH_LIMIT).map(Csv::quotable).toList();
        String header = lines.stream().max(likenessTo(required)).orElse("");
        throw new InvalidInputException("line " + Math.max(1, lines.indexOf(header) + 1) + ": '" + header
                + "' (expected: a header with the columns " + String.join(",", required) + ")");
    }

    private static String decode(byte[] file, Charset charset) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        try {
            return charset.newDecoder().decode(bytes).toString();
        }
        catch (CharacterCodingException ex) {
            long line = (new String(file, 0, bytes.position(), charset) + "?").lines().count();
            throw new InvalidInputException("line " + line + ": wrong encoding. Save the file as \"CSV UTF-8\", or"
                    + " specify its encoding in the Content-Type header, such as text/csv; charset=windows-1252.");
        }
    }

    /** Shorten a line for an error message, and make its control characters visible. */
    private static String quotable(String line) {
        return StringUtils.truncate(line, MAX_QUOTED_LENGTH).replaceAll("[\\p{Cntrl}&&[^\\t]]", "?");
    }

    /** A header has more of the required names than a title, or else more fields. */
    private static Comparator<String> likenessTo(List<String> required) {
        Function<String, List<String>> names = (line) -> List
            .of(StringUtils.tokenizeToStringArray(line.toLowerCase(Locale.ROOT), ",;\t|\""));
        return Comparator.comparing(names,
                Comparator.<List<String>>comparingLong((found) -> required.stream().filter(found::contains).count())
                    .thenComparingInt((found) -> Math.min(found.size(), required.size())));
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
