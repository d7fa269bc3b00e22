package io.processhub.internal.restart;

/**
 * Marks the error of a child that is running again, but has not yet outlasted its earlier
 * failures. Like a {@link QuarantineMark}, it is a prefix of the claim's error text.
 */
public final class RecoveryMark {

    private static final String PREFIX = "Running again after repeated failures: ";

    private RecoveryMark() {
    }

    public static String addTo(String error) {
        return isOn(error) ? error : PREFIX + error;
    }

    public static boolean isOn(String error) {
        return error.startsWith(PREFIX);
    }

}
