package io.processhub.internal.runtime;

import org.springframework.util.StringUtils;

/** What to say of an exception of the application, which may not even be printable. */
public final class FailureText {

    /** Causes can go round in circles. */
    private static final int MOST_CAUSES = 50;

    /** The text goes to other members, and may have all the data in it. */
    private static final int LONGEST = 10_000;

    private FailureText() {
    }

    /** What it says of itself. */
    public static String of(Throwable failure) {
        try {
            return StringUtils.truncate(failure.toString(), LONGEST);
        }
        catch (RuntimeException | Error unprintable) {
            return failure.getClass().getName();
        }
    }

    /** What it says of itself, and what it says that it was caused by. */
    public static String withCauses(Throwable failure) {
        StringBuilder text = new StringBuilder(of(failure));
        Throwable cause = failure.getCause();
        for (int depth = 0; cause != null && depth < MOST_CAUSES; depth++) {
            String said = of(cause);
            if (text.indexOf(said) < 0) {
                text.append(", caused by ").append(said);
            }
            cause = cause.getCause();
        }
        return text.toString();
    }

    /** What went wrong first, and what it was wrapped in on its way. */
    public static String withRoot(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; root.getCause() != null && depth < MOST_CAUSES; depth++) {
            root = root.getCause();
        }
        return (root == failure) ? of(failure) : of(root) + " (in " + failure.getClass().getName() + ")";
    }

}
