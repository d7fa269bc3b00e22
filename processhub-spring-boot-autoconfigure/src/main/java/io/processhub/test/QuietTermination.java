package io.processhub.test;

import java.util.List;

import com.hazelcast.core.HazelcastInstance;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Terminates Hazelcast members without logging, as a crash would. Otherwise, the errors
 * of hubs that lose their cluster would make a passing test look like a failure.
 */
final class QuietTermination {

    /**
     * The logger that reports the lost cluster, on the thread that terminates the member.
     */
    private static final String LOGGER = "io.processhub.internal.hub.HubRun";

    private QuietTermination() {
    }

    /** Terminate the members. Synchronized because the log level is global to the JVM. */
    static synchronized void of(List<HazelcastInstance> members) {
        LoggingSystem logging = LoggingSystem.get(QuietTermination.class.getClassLoader());
        LoggerConfiguration configured = logging.getLoggerConfiguration(LOGGER);
        LogLevel before = (configured != null) ? configured.getConfiguredLevel() : null;
        logging.setLogLevel(LOGGER, LogLevel.OFF);
        try {
            members.parallelStream().forEach((member) -> member.getLifecycleService().terminate());
        }
        finally {
            logging.setLogLevel(LOGGER, before);
        }
    }

}
