package io.processhub.benchmarks.report;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.jspecify.annotations.Nullable;

/**
 * A Markdown table with a row per measurement and a column per subject. The
 * {@value #LIMIT} column holds the machine's lower bound, to which the other columns are
 * compared. A column for another commit is compared with the current code, run by run.
 */
final class Table {

    static final String LIMIT = "limit";

    private final Map<Line, Map<String, Figure>> lines = new LinkedHashMap<>();

    private final Set<String> subjects = new LinkedHashSet<>();

    private record Line(String what, int children, String unit) {
    }

    Table(List<Figure> figures) {
        for (Figure figure : figures) {
            this.lines
                .computeIfAbsent(new Line(figure.what(), figure.children(), figure.unit()),
                        (_) -> new LinkedHashMap<>())
                .put(figure.subject(), figure);
            this.subjects.add(figure.subject());
        }
    }

    String markdown() {
        StringBuilder text = new StringBuilder("| measurement | children | unit | ")
            .append(String.join(" | ", this.subjects))
            .append(" |\n|---|---:|---|")
            .append("---|".repeat(this.subjects.size()))
            .append('\n');
        this.lines.forEach((line, figures) -> {
            String children = (line.children() == 0) ? "" : String.format(Locale.ROOT, "%,d", line.children());
            text.append("| ").append(String.join(" | ", line.what(), children, line.unit())).append(" | ");
            text.append(
                    this.subjects.stream().map((subject) -> cell(figures, subject)).collect(Collectors.joining(" | ")));
            text.append(" |\n");
        });
        return text.toString();
    }

    private String cell(Map<String, Figure> figures, String column) {
        Figure figure = figures.get(column);
        if (figure == null) {
            return "";
        }
        Figure limit = figures.get(LIMIT);
        String times = (limit == null || figure == limit) ? "" : ", " + number(figure.median() / limit.median()) + " ×";
        return "**" + number(figure.median()) + "** (" + number(figure.min()) + " – " + number(figure.max()) + "; "
                + figure.samples().size() + ")" + times + today(figure, figures.get(column.split("@", 2)[0]));
    }

    /**
     * Compare the samples pairwise, because machine speed varies less between adjacent
     * runs. After a failed run, the samples no longer form pairs.
     */
    private String today(Figure earlier, @Nullable Figure today) {
        boolean arePairs = this.lines.keySet().stream().noneMatch((line) -> line.what().equals(Report.FAILED));
        Figure ratio = (arePairs && today != null && today != earlier && earlier.min() > 0)
                ? today.dividedBy(earlier, 1) : null;
        return (ratio != null) ? ", current " + ratio.text() : "";
    }

    /** Format a number with about three significant digits. */
    static String number(double value) {
        double size = Math.abs(value);
        return String.format(Locale.ROOT, (size >= 100) ? "%,.0f" : (size >= 10) ? "%.1f" : "%.2f", value);
    }

}
