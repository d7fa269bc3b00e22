package io.processhub.internal.support.logging;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs a recurring failure at most every ten seconds, so that it does not fill the disk.
 * The next message reports how many were suppressed. Failures are the same if they have
 * the same format and an equal <em>subject</em>. Thread-safe.
 */
public final class LogThrottle {

    private static final Duration PAUSE = Duration.ofSeconds(10);

    private static final int MAX_SUBJECTS = 1000;

    private final Logger log;

    private final Map<List<Object>, Pause> pauses = new HashMap<>();

    private record Pause(long end, int suppressed) {
    }

    public LogThrottle(Logger log) {
        this.log = log;
    }

    /** Return a subject that also distinguishes where an exception was thrown. */
    public static Object at(Object subject, Throwable failure) {
        return List.of(subject, Arrays.asList(failure.getStackTrace()));
    }

    /** Log a warning unless it is suppressed, and return whether it was logged. */
    public boolean warn(Object subject, String format, @Nullable Object... arguments) {
        String text = admit(subject, format);
        if (text != null) {
            this.log.warn(text, arguments);
        }
        return text != null;
    }

    public void info(Object subject, String format, @Nullable Object... arguments) {
        String text = admit(subject, format);
        if (text != null) {
            this.log.info(text, arguments);
        }
    }

    public void error(Object subject, String format, @Nullable Object... arguments) {
        String text = admit(subject, format);
        if (text != null) {
            this.log.error(text, arguments);
        }
    }

    private synchronized @Nullable String admit(Object subject, String format) {
        List<Object> key = List.of(subject, format);
        Pause last = this.pauses.get(key);
        if (last != null && !Time.hasPassed(last.end())) {
            this.pauses.put(key, new Pause(last.end(), last.suppressed() + 1));
            return null;
        }
        if (this.pauses.size() >= MAX_SUBJECTS) {
            this.pauses.clear();
        }
        this.pauses.put(key, new Pause(Time.after(PAUSE), 0));
        return (last == null || last.suppressed() == 0) ? format
                : format + " (" + last.suppressed() + " similar failures suppressed)";
    }

}
