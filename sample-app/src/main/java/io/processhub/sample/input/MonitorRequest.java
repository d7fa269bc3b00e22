package io.processhub.sample.input;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.sample.UptimeMonitor;
import org.jspecify.annotations.Nullable;

import org.springframework.format.datetime.standard.DurationFormatterUtils;

/**
 * A monitor that a caller wants, as it came in: nothing is checked yet.
 *
 * @param id its name
 * @param url what to monitor
 * @param interval text such as {@code 5s}, {@code 1m30s} or {@code PT5S}
 * @param tags words to find it by
 */
record MonitorRequest(@Nullable String id, @Nullable String url, @Nullable String interval,
        List<@Nullable String> tags) {

    /** Blanks in text that was copied from a web page. */
    private static final char NO_BREAK = '\u00a0';

    static final int MOST_TAGS = 20;

    static final int LONGEST_TAG = 100;

    /**
     * What to start.
     * @throws IllegalArgumentException if a part is missing or wrong; names its value and
     * what was expected
     */
    ChildSpec toSpec() {
        ChildKey key = new ChildKey(checkedId(this.id));
        UptimeMonitor.Args args = new UptimeMonitor.Args(required("url", this.url), parseInterval(this.interval));
        ChildSpec spec = ChildSpec.of(key.value(), UptimeMonitor.class, args);
        return new ChildSpec(key, spec.type(), args, checkedTags(), Map.of(), null, spec.shutdown(), spec.placement());
    }

    /** Any name will do that can be a part of a path. */
    private static String checkedId(@Nullable String id) {
        String given = required("id", id);
        if (given.length() > ChildKey.MAX_LENGTH) {
            throw new InvalidInputException(
                    "id: " + shortened(given) + " (expected: at most " + ChildKey.MAX_LENGTH + " characters)");
        }
        if (given.equals(".") || given.equals("..") || given.chars().anyMatch(Character::isISOControl)) {
            throw new InvalidInputException("id: " + shortened(given.replaceAll("\\p{Cntrl}", "?"))
                    + " (expected: a name in one line, and neither . nor ..)");
        }
        return given;
    }

    private Set<String> checkedTags() {
        if (this.tags.size() > MOST_TAGS) {
            throw new InvalidInputException("tags: " + this.tags.size() + " (expected: at most " + MOST_TAGS + ")");
        }
        Set<String> checked = new LinkedHashSet<>();
        for (String tag : this.tags) {
            String given = required("tags", tag);
            if (given.length() > LONGEST_TAG) {
                throw new InvalidInputException(
                        "tags: " + shortened(given) + " (expected: at most " + LONGEST_TAG + " characters each)");
            }
            checked.add(given);
        }
        return checked;
    }

    private static Duration parseInterval(@Nullable String interval) {
        String given = required("interval", interval);
        try {
            if (!Character.isDigit(given.charAt(given.length() - 1))) {
                return DurationFormatterUtils.detectAndParse(given.replace(" ", ""));
            }
        }
        catch (IllegalArgumentException | ArithmeticException ex) {
            // said below
        }
        throw new InvalidInputException("interval: " + shortened(given)
                + " (expected: a number with a unit such as 500ms or 5s, or ISO such as PT5S)");
    }

    private static String required(String name, @Nullable String value) {
        if (value == null || value.isBlank()) {
            throw new InvalidInputException(
                    name + ": " + ((value != null) ? "blank" : "missing") + " (expected: text that is not blank)");
        }
        return value.replace(NO_BREAK, ' ').strip();
    }

    static String shortened(String value) {
        return (value.length() <= 60) ? value : value.substring(0, 40) + "... of " + value.length() + " characters";
    }

}
