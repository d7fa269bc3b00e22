package io.processhub.internal.storage.jdbc.dialect;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/** Builds the text of a statement together with its parameters. */
public final class Sql {

    private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

    private final StringBuilder text = new StringBuilder();

    private final List<Object> parameters = new ArrayList<>();

    private record Null(int type) {
    }

    private record Escapable(String text) {

        /** Escape everything outside ASCII unless the database can store any text. */
        String encodeFor(Connection connection, Dialect dialect) throws SQLException {
            if (NOT_ASCII.matcher(this.text).find() && !dialect.storesUnicode(connection)) {
                return NOT_ASCII.matcher(this.text)
                    .replaceAll((found) -> found.group()
                        .chars()
                        .mapToObj("\\\\u%04x"::formatted)
                        .collect(Collectors.joining()));
            }
            return this.text;
        }

    }

    private record TextArray(List<Object> values) {

        @Nullable String[] encodeFor(Connection connection, Dialect dialect) throws SQLException {
            @Nullable String[] texts = new String[this.values.size()];
            for (int i = 0; i < texts.length; i++) {
                texts[i] = switch (this.values.get(i)) {
                    case Null _ -> null;
                    case Escapable value -> value.encodeFor(connection, dialect);
                    case Object value -> value.toString();
                };
            }
            return texts;
        }

    }

    public Sql(String text, Object... parameters) {
        add(text, parameters);
    }

    /** Return a parameter for a value that may be null, given its {@link Types} code. */
    public static Object nullable(@Nullable Object value, int type) {
        return (value != null) ? value : new Null(type);
    }

    /**
     * Return a parameter for JSON or the text of an error. Characters that the database's
     * encoding may lack are escaped as in JSON, instead of failing the statement.
     */
    public static Object escapable(@Nullable String text) {
        return (text != null) ? new Escapable(text) : new Null(Types.VARCHAR);
    }

    public Sql add(String text, Object... parameters) {
        this.text.append(text);
        Collections.addAll(this.parameters, parameters);
        return this;
    }

    public Sql add(Sql part) {
        return add(part.text(), part.parameters.toArray());
    }

    /** Append the same text for each row, with that row's parameters. */
    public <T> Sql each(List<T> rows, String text, String separator, Function<T, List<?>> parameters) {
        for (int i = 0; i < rows.size(); i++) {
            add((i == 0) ? text : separator + text, parameters.apply(rows.get(i)).toArray());
        }
        return this;
    }

    /** Return the statement that inserts rows, given their values in column order. */
    public static Sql insert(String table, List<String> columns, List<List<Object>> rows) {
        return new Sql("insert into " + table + " (" + String.join(", ", columns) + ")").values(rows);
    }

    Sql values(List<List<Object>> rows) {
        return add(" values ").each(rows, "(?" + ", ?".repeat(rows.getFirst().size() - 1) + ")", ", ", (row) -> row);
    }

    /** Append a condition that selects the rows of the given children. */
    public Sql andKeyIn(List<ChildKey> keys) {
        return add(" and child_key in (").each(keys, "?", ", ", (key) -> List.of(key.value())).add(")");
    }

    /** Append a condition that a column has one of the given values. */
    public Sql in(String column, List<?> values) {
        return add(column + " in (").each(values, "?", ", ", List::of).add(")");
    }

    /** Return one array parameter for each column of some rows. */
    public static Object[] textColumns(List<List<Object>> rows) {
        Object[] columns = new Object[rows.getFirst().size()];
        for (int column = 0; column < columns.length; column++) {
            int index = column;
            columns[column] = new TextArray(rows.stream().map((row) -> row.get(index)).toList());
        }
        return columns;
    }

    String text() {
        return this.text.toString();
    }

    void bind(PreparedStatement statement, Dialect dialect) throws SQLException {
        int index = 0;
        for (Object parameter : this.parameters) {
            switch (parameter) {
                case Null absent -> statement.setNull(++index, absent.type());
                case Escapable value ->
                    statement.setString(++index, value.encodeFor(statement.getConnection(), dialect));
                case TextArray array ->
                    statement.setObject(++index, array.encodeFor(statement.getConnection(), dialect));
                case byte[] bytes -> statement.setBytes(++index, bytes);
                default -> statement.setObject(++index, parameter);
            }
        }
    }

    /**
     * Return a text after all keys with a prefix, by raising its last ASCII character.
     */
    public static String endOf(String prefix) {
        int last = prefix.length() - 1;
        while (prefix.charAt(last) >= Byte.MAX_VALUE) {
            last--;
        }
        return prefix.substring(0, last) + (char) (prefix.charAt(last) + 1);
    }

    /** Run a query without the settings and timeouts of a {@link SqlSession}. */
    public static <T> List<T> query(Connection connection, String query, SqlSession.RowReader<T> reader)
            throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return read(statement.executeQuery(query), reader);
        }
    }

    static void execute(Connection connection, String command) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(command);
        }
    }

    /** Read all rows, and close the result. */
    public static <T> List<T> read(ResultSet result, SqlSession.RowReader<T> reader) throws SQLException {
        try (result) {
            List<T> rows = new ArrayList<>();
            while (result.next()) {
                rows.add(reader.read(result));
            }
            return rows;
        }
    }

}
