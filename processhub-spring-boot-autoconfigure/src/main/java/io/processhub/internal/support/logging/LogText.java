package io.processhub.internal.support.logging;

import java.util.regex.Pattern;

/**
 * Escapes user-supplied text for log messages and for thread names, which also appear in
 * the log. The escaped text cannot start a new log entry or send control sequences to a
 * terminal.
 */
public final class LogText {

    private static final String CONTROL = "[\\x{00}-\\x{1F}\\x{7F}-\\x{9F}\\x{2028}\\x{2029}]";

    private static final Pattern IN_LINE = Pattern.compile(CONTROL);

    /**
     * Matches the characters to escape in multi-line text. A line break is left alone if
     * the next line cannot be mistaken for a new log entry, because it is indented or
     * starts like a line of a stack trace.
     */
    private static final Pattern IN_LINES = Pattern
        .compile("(?![\\n\\t])" + CONTROL + "|\\n(?![ \\t\\n]|Caused by: |\\z)");

    private LogText() {
    }

    /** Escape text for use within a single line. */
    public static String inLine(Object text) {
        String line = text.toString();
        return isPlain(line) ? line : escape(IN_LINE, line);
    }

    /**
     * Return whether the text is printable ASCII and so needs no escaping. This is faster
     * than the pattern, which matters because every child's thread name is checked.
     */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** Escape text that may span several lines. */
    static String inLines(String text) {
        return escape(IN_LINES, text);
    }

    private static String escape(Pattern some, String text) {
        return some.matcher(text).replaceAll((found) -> "\\\\" + switch (found.group().charAt(0)) {
            case '\n' -> "n";
            case '\r' -> "r";
            case '\t' -> "t";
            default -> String.format("u%04x", (int) found.group().charAt(0));
        });
    }

}
