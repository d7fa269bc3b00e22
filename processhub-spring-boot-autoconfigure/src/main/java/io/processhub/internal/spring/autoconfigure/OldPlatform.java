package io.processhub.internal.spring.autoconfigure;

import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Fails startup with a clear message if Spring Boot or Java is too old, before a class
 * fails to load. Uses only APIs that Spring Boot 3 has, and is compiled for Java 17 (see
 * pom.xml).
 */
final class OldPlatform implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    private static final int JAVA = 25;

    private static final int MAJOR = 4;

    private static final int MINOR = 1;

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        check(SpringBootVersion.getVersion(), Runtime.version().feature());
        // A separate initializer would be loaded before the check, which fails on an old
        // JVM.
        DerivedDefaults.applyPreset(context.getEnvironment());
    }

    static void check(String boot, int java) {
        String[] numbers = boot.split("[^0-9]+");
        int major = Integer.parseInt(numbers[0]);
        if (major < MAJOR || (major == MAJOR && Integer.parseInt(numbers[1]) < MINOR)) {
            throw new UnsupportedPlatformException("ProcessHub needs Spring Boot " + MAJOR + "." + MINOR
                    + " or later; this is Spring Boot " + boot + ".",
                    "Upgrade the application to a later version of Spring Boot.");
        }
        if (java < JAVA) {
            throw new UnsupportedPlatformException(
                    "ProcessHub needs Java " + JAVA + " or later; this is Java " + java + ".",
                    "Run the application on a later JDK.");
        }
    }

    /** Thrown if Spring Boot or Java is too old. */
    static final class UnsupportedPlatformException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final String action;

        UnsupportedPlatformException(String message, String action) {
            super(message);
            this.action = action;
        }

    }

    /** Reports the failure without a stack trace. */
    static final class Analyzer extends AbstractFailureAnalyzer<UnsupportedPlatformException> {

        @Override
        protected FailureAnalysis analyze(Throwable rootFailure, UnsupportedPlatformException cause) {
            return new FailureAnalysis(cause.getMessage(), cause.action, cause);
        }

    }

}
