package io.processhub.sample;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;

/**
 * Encodes check results as text, in a fifth of the memory that JSON needs. Each line
 * holds one result, starting with the milliseconds relative to the previous line and the
 * duration. The status and error follow only if they differ from the previous line. A URL
 * that stays down therefore needs about as little memory as one that is up.
 */
final class CallLog {

    private static final CallResult BASELINE = new CallResult(Instant.EPOCH, 200, 0, null);

    private CallLog() {
    }

    static String write(List<CallResult> results) {
        StringJoiner log = new StringJoiner("\n");
        CallResult above = BASELINE;
        for (CallResult result : results) {
            String line = (result.time().toEpochMilli() - above.time().toEpochMilli()) + " " + result.millis();
            if (result.status() != above.status() || !Objects.equals(result.error(), above.error())) {
                line += " " + result.status()
                        + ((result.error() != null) ? " " + result.error().replaceAll("\\R", " ") : "");
            }
            log.add(line);
            above = result;
        }
        return log.toString();
    }

    static List<CallResult> read(String log) {
        List<CallResult> results = new ArrayList<>();
        log.lines().forEach((line) -> results.add(read(line, results.isEmpty() ? BASELINE : results.getLast())));
        return List.copyOf(results);
    }

    private static CallResult read(String line, CallResult above) {
        String[] parts = line.split(" ", 4);
        Instant time = above.time().plusMillis(Long.parseLong(parts[0]));
        long millis = Long.parseLong(parts[1]);
        return (parts.length == 2) ? new CallResult(time, above.status(), millis, above.error())
                : new CallResult(time, Integer.parseInt(parts[2]), millis, (parts.length > 3) ? parts[3] : null);
    }

}
