package io.processhub.benchmarks;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Command-line options of the form {@code name=value}, with defaults. */
public final class Options {

    static final Map<String, String> COMMON = Map.of("runs", "5", "out", "target/results", "add", "false");

    private final Map<String, String> values;

    private Options(Map<String, String> values) {
        this.values = values;
    }

    /**
     * Parse the options.
     * @param defaults the benchmark's options and their defaults, in addition to the
     * common {@code runs}, {@code out} (output directory) and {@code add} (append to the
     * report)
     * @throws IllegalArgumentException if an option is unknown
     */
    public static Options of(String[] args, Map<String, String> defaults) {
        Map<String, String> values = new HashMap<>(COMMON);
        values.putAll(defaults);
        for (String arg : args) {
            String[] parts = arg.split("=", 2);
            if (parts.length < 2 || values.replace(parts[0], parts[1]) == null) {
                throw new IllegalArgumentException(
                        "option: " + arg + " (expected: name=value with a name from " + values + ")");
            }
        }
        return new Options(values);
    }

    public String text(String name) {
        String value = this.values.get(name);
        if (value == null) {
            throw new IllegalArgumentException("option: " + name + " (expected: an option that has a default)");
        }
        return value;
    }

    public int number(String name) {
        return Integer.parseInt(text(name));
    }

    public List<String> list(String name) {
        return List.of(text(name).split(","));
    }

    public List<Integer> numbers(String name) {
        return list(name).stream().map(Integer::valueOf).toList();
    }

}
