package io.processhub.support;

/** Scales tests down for {@code ./mvnw verify}. */
public final class DefaultBuild {

    private DefaultBuild() {
    }

    public static boolean isRunning() {
        return System.getProperty("tests.excluded-tags", "").contains("variation");
    }

}
