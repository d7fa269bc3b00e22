package io.processhub.sample.input;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.sample.TargetUrl;
import io.processhub.sample.UptimeMonitor;
import org.jspecify.annotations.Nullable;

/**
 * A monitor as specified in a request, before validation.
 *
 * @param id the monitor's ID
 * @param url the URL to monitor
 * @param interval a duration in a form that {@link Intervals} accepts
 * @param tags the tags by which the monitor can be looked up
 */
record MonitorRequest(@Nullable String id, @Nullable String url, @Nullable String interval,
        List<@Nullable String> tags) {

    /** The no-break space, which is common in text copied from web pages. */
    private static final char NO_BREAK = '\u00a0';

    static final int MAX_TAGS = 20;

    static final int MAX_TAG_LENGTH = 100;

    /**
     * Validate each value of this request, and convert it to a child spec.
     * @param reserveId receives a valid ID, and throws if that is already used
     * @throws InvalidInputException with a fault for each missing or invalid value
     */
    ChildSpec toSpec(Consumer<ChildKey> reserveId) {
        List<String> faults = new ArrayList<>();
        ChildKey key = collect(faults, () -> checkedKey(reserveId));
        String url = collect(faults, this::checkedUrl);
        Duration interval = collect(faults, this::checkedInterval);
        Set<String> tags = collect(faults, this::checkedTags);
        if (key == null || url == null || interval == null || tags == null) {
            throw new InvalidInputException(faults);
        }
        UptimeMonitor.Args args = new UptimeMonitor.Args(url, interval);
        ChildSpec spec = ChildSpec.of(key.value(), UptimeMonitor.class, args);
        return new ChildSpec(key, spec.type(), args, tags, Map.of(), null, spec.shutdown(), spec.placement());
    }

    /** Return a valid value, or record its fault and return {@code null}. */
    private static <T> @Nullable T collect(List<String> faults, Supplier<T> check) {
        try {
            return check.get();
        }
        catch (IllegalArgumentException ex) {
            faults.add(String.valueOf(ex.getMessage()));
            return null;
        }
    }

    private ChildKey checkedKey(Consumer<ChildKey> reserveId) {
        ChildKey key = new ChildKey(checkedId(this.id));
        reserveId.accept(key);
        return key;
    }

    /** Validate an ID, which must be usable as a URL path segment and as a child ID. */
    private static String checkedId(@Nullable String id) {
        String given = required("id", id);
        if (given.length() > ChildKey.MAX_LENGTH) {
            throw new InvalidInputException(
                    "id: " + shortened(given) + " (expected: at most " + ChildKey.MAX_LENGTH + " characters)");
        }
        if (given.equals(".") || given.equals("..") || given.chars().anyMatch(Character::isISOControl)) {
            throw new InvalidInputException(
                    "id: " + shortened(given) + " (expected: a single line of text other than . or ..)");
        }
        if (UptimeMonitor.isReserved(given)) {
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

    private String checkedUrl() {
        String given = required("url", this.url);
        TargetUrl.require(given);
        return given;
    }

    private Duration checkedInterval() {
        Duration given = Intervals.parse(required("interval", this.interval));
        UptimeMonitor.Args.requireInterval(given);
        return given;
    }

    private static String required(String name, @Nullable String value) {
        String given = (value != null) ? value.replace(NO_BREAK, ' ').strip() : "";
        if (given.isEmpty()) {
            throw new InvalidInputException(
                    name + ": " + ((value != null) ? "blank" : "missing") + " (expected: text that is not blank)");
        }
        return given;
    }

    static String shortened(String value) {
        return (value.length() <= 60) ? value : value.substring(0, 40) + "... of " + value.length() + " characters";
    }

}
