package io.processhub.sample.input;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * What one call wants started. Checked as a whole, so that nothing is started if a part
 * of it is wrong, and everything that is wrong is named at once.
 */
public final class MonitorBatch {

    private static final List<String> COLUMNS = List.of("id", "url", "interval");

    private static final int MOST_NAMED = 20;

    private final Map<ChildKey, String> places = new HashMap<>();

    private final List<ChildSpec> specs = new ArrayList<>();

    private final List<String> problems = new ArrayList<>();

    private MonitorBatch() {
    }

    /**
     * Specs of an object in JSON, or of an array.
     * @throws InvalidInputException if there are none, or some are wrong; names their
     * numbers
     */
    public static List<ChildSpec> ofJson(byte[] body) {
        MonitorBatch batch = new MonitorBatch();
        MonitorJson.read(body, batch);
        return batch.specs("an object with id, url and interval, or an array of such");
    }

    /**
     * Specs of the rows of a CSV file.
     * @param charset encoding that the caller names, null if it names none
     * @throws InvalidInputException if there are none, or some are wrong; names their
     * lines
     */
    public static List<ChildSpec> ofCsv(byte[] file, @Nullable Charset charset) {
        Csv table = Csv.read(TextFile.read(file, charset), COLUMNS);
        Csv.requireOnce("tags", table.columns(), "header");
        MonitorBatch batch = new MonitorBatch();
        table.rows().forEach((row) -> batch.add("line " + row.line(), () -> request(table, row)));
        return batch.specs("lines with id, url and interval after the header");
    }

    private static MonitorRequest request(Csv table, Csv.Row row) {
        List<String> fields = row.fields();
        int columns = table.columns().size();
        if (fields.stream().skip(columns).anyMatch((field) -> !field.isEmpty())) {
            throw new InvalidInputException(fields.size() + " fields, the first is '" + fields.getFirst()
                    + "' (expected: " + columns + "; one with a separator in it needs quotes)");
        }
        if (fields.size() < COLUMNS.size()) {
            throw new InvalidInputException(fields.size() + " fields, the first is '" + fields.getFirst()
                    + "' (expected: " + columns + ", " + String.join(",", table.columns()) + ")");
        }
        List<@Nullable String> tags = new ArrayList<>();
        Collections.addAll(tags, StringUtils.tokenizeToStringArray(table.field(row, "tags"), ",; "));
        return new MonitorRequest(table.field(row, "id"), table.field(row, "url"), table.field(row, "interval"), tags);
    }

    /** Checks one more; what is wrong with it is told in the end. */
    void add(String place, Supplier<MonitorRequest> request) {
        try {
            ChildSpec spec = request.get().toSpec();
            String earlier = this.places.putIfAbsent(spec.key(), place);
            if (earlier != null) {
                throw new InvalidInputException(
                        "id: " + spec.key() + " (expected: one that does not stand in " + earlier + " already)");
            }
            this.specs.add(spec);
        }
        catch (IllegalArgumentException ex) {
            this.problems.add(place + ": " + ex.getMessage());
        }
    }

    private List<ChildSpec> specs(String expected) {
        int wrong = this.problems.size();
        if (wrong > 0) {
            String named = String.join("\n", this.problems.subList(0, Math.min(wrong, MOST_NAMED)));
            throw new InvalidInputException(
                    named + ((wrong > MOST_NAMED) ? "\nand " + (wrong - MOST_NAMED) + " more" : ""));
        }
        if (this.specs.isEmpty()) {
            throw new InvalidInputException("no monitor (expected: " + expected + ")");
        }
        return this.specs;
    }

}
