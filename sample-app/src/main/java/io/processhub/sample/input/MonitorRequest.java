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
 * A monitor as specified in a request, before validation.
 *
 * @param id the monitor's ID
 * @param url the URL to monitor
 * @param interval a duration such as {@code 5s}, {@code 1m30s} or {@code PT5S}
 * @param tags the tags by which the monitor can be looked up
 */
record MonitorRequest(@Nullable String id, @Nullable String url, @Nullable String interval,
        List<@Nullable String> tags) {

    /** The no-break space, which is common in text copied from web pages. */
    private static final char NO_BREAK = '\u00a0';

    static final int MAX_TAGS = 20;

    static final int MAX_TAG_LENGTH = 100;

    /**
     * Validate this request and convert it to a child spec.
     * @throws IllegalArgumentException if a value is missing or invalid
     */
    ChildSpec toSpec() {
        ChildKey key = new ChildKey(checkedId(this.id));
        UptimeMonitor.Args args = new UptimeMonitor.Args(required("url", this.url), parseInterval(this.interval));
        ChildSpec spec = ChildSpec.of(key.value(), UptimeMonitor.class, args);
        return new ChildSpec(key, spec.type(), args, checkedTags(), Map.of(), null, spec.shutdown(), spec.placement());
    }

    /** Validate an ID, which must be usable as a URL path segment and as a child ID. */
    private static String checkedId(@Nullable String id) {
        String given = required("id", id);
        if (given.length() > ChildKey.MAX_LENGTH) {
            throw new InvalidInputException(
                    "id: " + shortened(given) + " (expected: at most " + ChildKey.MAX_LENGTH + " characters)");
        }
        if (given.equals(".") || given.equals("..") || given.chars().anyMatch(Character::isISOControl)) {
            throw new InvalidInputException("id: " + shortened(given.replaceAll("\\p{Cntrl}", "?"))
                    + " (expected: a single line of text other than . or ..)");
        }
        if (given.startsWith("@entity/") || given.startsWith("@schedule/")) {
            throw new InvalidInputException("id: " + shortened(given) + " (the hub reserves @entity/ and @schedule/)");
        }
        return given;
    }

    private Set<String> checkedTags() {
        if (this.tags.size() > MAX_TAGS) {
            throw new InvalidInputException("tags: " + this.tags.size() + " (expected: at most " + MAX_TAGS + ")");
        }
        Set<String> checked = new LinkedHashSet<>();
        for (String tag : this.tags) {
            String given = required("tags", tag);
            if (given.length() > MAX_TAG_LENGTH) {
                throw new InvalidInputException(
                        "tags: " + shortened(given) + " (expected: at most " + MAX_TAG_LENGTH + " characters each)");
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
            // Reported below.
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
