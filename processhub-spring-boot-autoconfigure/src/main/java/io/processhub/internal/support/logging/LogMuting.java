package io.processhub.internal.support.logging;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/** Turns a logger off temporarily. This affects all threads of the JVM. */
public final class LogMuting {

    private LogMuting() {
    }

    /** Run an action while the named logger is off, and then restore its level. */
    public static void run(String logger, Runnable action) {
        LoggingSystem logging = LoggingSystem.get(LogMuting.class.getClassLoader());
        LoggerConfiguration configured = logging.getLoggerConfiguration(logger);
        LogLevel before = (configured != null) ? configured.getConfiguredLevel() : null;
        logging.setLogLevel(logger, LogLevel.OFF);
        try {
            action.run();
        }
        finally {
            logging.setLogLevel(logger, before);
        }
    }

}
