package io.processhub.internal.runtime;

import java.util.regex.Pattern;

/**
 * How text of users is written to a log, and into names of threads, which are in the log,
 * too: it begins no line there, and controls no terminal.
 */
public final class LogText {

    private static final String CONTROL = "[\\x{00}-\\x{1F}\\x{7F}-\\x{9F}\\x{2028}\\x{2029}]";

    private static final Pattern IN_LINE = Pattern.compile(CONTROL);

    /**
     * A line that is indented, or begins as in a stack trace, looks like no new entry.
     */
    private static final Pattern IN_LINES = Pattern
        .compile("(?![\\n\\t])" + CONTROL + "|\\n(?![ \\t\\n]|Caused by: |\\z)");

    private LogText() {
    }

    /** Text as a part of one line. */
    public static String inLine(Object text) {
        String line = text.toString();
        return isPlain(line) ? line : escape(IN_LINE, line);
    }

    /** Quicker than a pattern: the name of each child's thread comes here. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
                return false;
            }
        }
        return true;
    }

    /** Text that may have several lines. */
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
