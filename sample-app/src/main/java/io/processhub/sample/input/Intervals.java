package io.processhub.sample.input;

import java.time.Duration;
import java.util.Locale;
import java.util.regex.Pattern;

import org.springframework.format.datetime.standard.DurationFormatterUtils;

/** Parses intervals such as {@code 5s}, {@code 1 minute 30 seconds} and {@code PT5S}. */
final class Intervals {

    /** A unit, with the spaces around it. */
    private static final Pattern UNIT = Pattern.compile("(?<=\\d) *+([a-z]++) *+");

    private Intervals() {
    }

    /**
     * Parse an interval.
     * @throws InvalidInputException if a number has no known unit
     */
    static Duration parse(String text) {
        String abbreviated = UNIT.matcher(text.toLowerCase(Locale.ROOT))
            .replaceAll((unit) -> abbreviate(unit.group(1)));
        try {
            // Spring would read a number without a unit as milliseconds.
            if (!Character.isDigit(text.charAt(text.length() - 1))) {
                return DurationFormatterUtils.detectAndParse(abbreviated);
            }
        }
        catch (IllegalArgumentException | ArithmeticException ex) {
            // Reported below.
        }
        throw new InvalidInputException("interval: " + MonitorRequest.shortened(text)
                + " (expected: a whole number and one of the units ms, s, min, h or d, such as 30s or 5 minutes)");
    }

    /** Return Spring's suffix for the name of a unit. */
    private static String abbreviate(String unit) {
        return switch (unit) {
            case "millisecond", "milliseconds" -> "ms";
            case "sec", "secs", "second", "seconds" -> "s";
            case "min", "mins", "minute", "minutes" -> "m";
            case "hr", "hrs", "hour", "hours" -> "h";
            case "day", "days" -> "d";
            default -> unit;
        };
    }

}
