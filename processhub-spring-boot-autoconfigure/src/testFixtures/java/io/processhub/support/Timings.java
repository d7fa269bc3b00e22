package io.processhub.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Locale;

/**
 * Reports figures that depend on the machine's speed, and so must not fail a test. The
 * scripts in {@code .ci} end with a table of them.
 */
public final class Timings {

    private Timings() {
    }

    /** Report a time, beside the most that two idle cores are expected to need. */
    public static void report(String what, Duration measured, Duration expected) {
        report(what, measured.toNanos() / 1e9, expected.toNanos() / 1e9, "s");
    }

    /** Report a figure of which less is better, such as a share of timeouts. */
    public static synchronized void report(String what, double measured, double expected, String unit) {
        String row = String.format(Locale.ROOT, "| %s | %.2f %s | %.2f %s | %s |%n",
                what.replace("|", "\\|").replace('\n', ' '), measured, unit, expected, unit,
                (measured > expected) ? "slow" : "");
        System.out.print(row);
        String table = System.getenv("PROCESSHUB_TIMINGS");
        if (table != null) {
            try {
                Files.writeString(Path.of(table), row, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }
    }

}
