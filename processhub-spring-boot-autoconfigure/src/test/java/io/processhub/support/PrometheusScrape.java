package io.processhub.support;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A parsed response of the Prometheus endpoint. */
public record PrometheusScrape(List<Sample> samples, String text) {

    private static final Pattern LINE = Pattern.compile("([a-z_]+)(?:\\{(.*)})? (\\S+)");

    record Sample(String name, String labels, double value) {
    }

    public static PrometheusScrape of(WebMember member) {
        String text = member.get("/prometheus").text();
        return new PrometheusScrape(
                text.lines().filter((line) -> !line.startsWith("#")).flatMap(PrometheusScrape::read).toList(), text);
    }

    private static Stream<Sample> read(String line) {
        Matcher matcher = LINE.matcher(line);
        return matcher.matches() ? Stream.of(new Sample(matcher.group(1),
                (matcher.group(2) != null) ? matcher.group(2) : "", Double.parseDouble(matcher.group(3))))
                : Stream.empty();
    }

    /** Return the names of the ProcessHub meters. */
    public Set<String> meters() {
        return this.samples.stream()
            .map(Sample::name)
            .filter((name) -> name.startsWith("processhub_"))
            .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Return the sum of the samples with this name and all of these labels, or NaN if
     * none match.
     */
    public double sum(String name, String... labels) {
        Predicate<Sample> wanted = (sample) -> sample.name().equals(name)
                && Stream.of(labels).allMatch(sample.labels()::contains);
        return this.samples.stream().anyMatch(wanted)
                ? this.samples.stream().filter(wanted).mapToDouble(Sample::value).sum() : Double.NaN;
    }

}
