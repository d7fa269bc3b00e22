package io.processhub.sample.input;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Converts the monitors in a request to child specs. The batch is validated as a whole,
 * so nothing is started if any monitor is invalid, and all errors are reported together.
 */
public final class MonitorBatch {

    private static final List<String> COLUMNS = List.of("id", "url", "interval");

    private final Map<ChildKey, String> places = new HashMap<>();

    private final List<ChildSpec> specs = new ArrayList<>();

    private final List<String> problems = new ArrayList<>();

    /** The number of monitors that have problems. */
    private int invalid;

    private MonitorBatch() {
    }

    /**
     * Parse a JSON object or array of objects.
     * @throws InvalidInputException if there are no monitors or some are invalid; the
     * message includes their positions
     */
    public static List<ChildSpec> ofJson(byte[] body) {
        MonitorBatch batch = new MonitorBatch();
        MonitorJson.read(body, batch);
        return batch.specs("an object with id, url and interval, or an array of such objects");
    }

    /**
     * Parse a CSV file.
     * @param charset the declared charset, or {@code null} if there is none
     * @throws InvalidInputException if there are no monitors or some are invalid; the
     * message includes their line numbers
     */
    public static List<ChildSpec> ofCsv(byte[] file, @Nullable Charset charset) {
        Csv table = Csv.read(file, Objects.requireNonNullElse(charset, StandardCharsets.UTF_8), COLUMNS);
        Csv.requireOnce("tags", table.columns(), "header");
        MonitorBatch batch = new MonitorBatch();
        table.rows().forEach((row) -> batch.add("line " + row.line(), () -> request(table, row)));
        return batch.specs("lines with id, url and interval after the header");
    }

    private static MonitorRequest request(Csv table, Csv.Row row) {
        List<String> fields = row.fields();
        int columns = table.columns().size();
        if (fields.stream().skip(columns).anyMatch((field) -> !field.isEmpty())) {
            throw new InvalidInputException("the row that starts with '" + fields.getFirst() + "' has " + fields.size()
                    + " fields instead of " + columns + ". Quote any field that contains a separator.");
        }
        if (fields.size() < COLUMNS.size()) {
            throw new InvalidInputException("the row that starts with '" + fields.getFirst() + "' has only "
                    + fields.size() + " of the " + columns + " fields " + String.join(",", table.columns()));
        }
        List<@Nullable String> tags = new ArrayList<>();
        Collections.addAll(tags, StringUtils.tokenizeToStringArray(table.field(row, "tags"), ",; "));
        return new MonitorRequest(table.field(row, "id"), table.field(row, "url"), table.field(row, "interval"), tags);
    }

    /** Validate and add a monitor. Errors are collected and reported at the end. */
    void add(String place, Supplier<MonitorRequest> request) {
        try {
            this.specs.add(request.get().toSpec((key) -> reserve(key, place)));
        }
        catch (InvalidInputException ex) {
            this.invalid++;
            // A quoted value may contain a line break.
            ex.faults().forEach((fault) -> this.problems.add(place + ": " + fault.replaceAll("\\p{Cntrl}", "?")));
        }
    }

    private void reserve(ChildKey key, String place) {
        String earlier = this.places.putIfAbsent(key, place);
        if (earlier != null) {
            throw new InvalidInputException("id: " + key + " is already used by " + earlier + ". Choose a unique id.");
        }
    }

    private List<ChildSpec> specs(String expected) {
        if (this.invalid > 0) {
            int total = this.invalid + this.specs.size();
            if (total > 1) {
                this.problems.addFirst(this.invalid + " of " + total + " monitors "
                        + ((this.invalid == 1) ? "is" : "are") + " invalid:");
            }
            throw new InvalidInputException(this.problems);
        }
        if (this.specs.isEmpty()) {
            throw new InvalidInputException("the request contains no monitors (expected: " + expected + ")");
        }
        return this.specs;
    }

}
