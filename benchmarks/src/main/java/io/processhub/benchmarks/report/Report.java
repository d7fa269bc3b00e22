package io.processhub.benchmarks.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import tools.jackson.databind.json.JsonMapper;

/** Collects samples and writes them as Markdown and JSON. */
public final class Report {

    /** The name of the row that counts failed cluster runs. */
    public static final String FAILED = "failed runs";

    private static final JsonMapper JSON = new JsonMapper();

    private final Path folder;

    private final Machine machine = Machine.here();

    private final List<Double> loads = new ArrayList<>();

    private final Map<Place, List<Double>> figures = new LinkedHashMap<>();

    private final StringBuilder summary = new StringBuilder();

    private String table = "";

    private record Place(String table, String what, String subject, int children, String unit) {
    }

    /** The contents of the JSON file. */
    private record Written(Machine machine, List<Double> loads, List<Figure> figures) {
    }

    private Report(Path folder) {
        this.folder = folder;
    }

    /**
     * Create a report that is written to the given directory.
     * @param add whether to append to an existing report
     */
    public static Report in(Path folder, boolean add) throws IOException {
        Report report = new Report(folder);
        Path json = folder.resolve("benchmarks.json");
        if (add && Files.exists(json)) {
            Written written = JSON.readValue(Files.readString(json), Written.class);
            report.loads.addAll(written.loads());
            written.figures()
                .forEach((figure) -> report.figures.put(
                        new Place(figure.table(), figure.what(), figure.subject(), figure.children(), figure.unit()),
                        new ArrayList<>(figure.samples())));
        }
        return report;
    }

    /** Select the table for subsequent samples. */
    public void begin(String table) {
        this.table = table;
    }

    /** Add a sample and print it. */
    public synchronized void add(String what, String subject, int children, String unit, double sample) {
        System.out.printf(Locale.ROOT, "  %s, %s, %,d: %s %s%n", what, subject, children, Table.number(sample), unit);
        this.figures.computeIfAbsent(new Place(this.table, what, subject, children, unit), (_) -> new ArrayList<>())
            .add(sample);
    }

    /** Count a failed measurement and print its cause. */
    public void fail(String subject, Exception cause) {
        System.out.println("FAILED: " + cause + "; see the logs in " + this.folder.resolve("logs").toAbsolutePath());
        add(FAILED, subject, 0, "", 1);
    }

    /** Print a warning and add it to the end of the report. */
    public synchronized void warn(String text) {
        System.out.println("WARNING: " + text);
        summarize(List.of("**Warning:** " + text));
    }

    /** Record the machine's current load. */
    public void noteLoad() {
        this.loads.add(Machine.load());
    }

    /** Add lines of Markdown to the end of the report. */
    public void summarize(List<String> lines) {
        this.summary.append('\n').append(String.join("\n", lines)).append('\n');
    }

    /** Return the measurements so far. */
    public List<Figure> figures() {
        List<Figure> all = new ArrayList<>();
        this.figures.forEach((place, samples) -> all
            .add(new Figure(place.table(), place.what(), place.subject(), place.children(), place.unit(), samples)));
        return all;
    }

    /** Write the Markdown and JSON files, replacing existing ones. */
    public void write() throws IOException {
        List<Figure> all = figures();
        Files.createDirectories(this.folder);
        Files.writeString(this.folder.resolve("benchmarks.md"), markdown(all) + this.summary);
        Files.writeString(this.folder.resolve("benchmarks.json"),
                JSON.writerWithDefaultPrettyPrinter().writeValueAsString(new Written(this.machine, this.loads, all)));
    }

    /** Return the contents of the Markdown file. */
    public String text() throws IOException {
        return Files.readString(this.folder.resolve("benchmarks.md"));
    }

    private String markdown(List<Figure> all) {
        double[] loads = this.loads.stream().mapToDouble(Double::doubleValue).toArray();
        String load = (loads.length == 0) ? ""
                : String.format(Locale.ROOT, "Load before each run: median %.1f, max %.1f. ",
                        Figure.quantile(loads, 0.5), Figure.quantile(loads, 1));
        return this.machine.text() + "\n\n" + load
                + "Cells show the median (min – max; runs) and its ratio to the limit."
                + " For another commit, \"current\" is the per-run ratio of the current code to that commit, unless a run failed.\n\n"
                + all.stream()
                    .collect(Collectors.groupingBy(Figure::table, LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .stream()
                    .map((table) -> new Table(table).markdown())
                    .collect(Collectors.joining("\n"));
    }

}
