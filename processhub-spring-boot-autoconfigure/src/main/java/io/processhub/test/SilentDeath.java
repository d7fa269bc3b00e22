package io.processhub.test;

import java.util.List;

import com.hazelcast.core.HazelcastInstance;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;

/**
 * Ends Hazelcast members as a crash does, which says nothing. In the log of a test that
 * passes, the errors of hubs that have lost their cluster would look like a failure.
 */
final class SilentDeath {

    /** Speaks on the thread that ends the member. */
    private static final String LOGGER = "io.processhub.internal.hub.HubRun";

    private SilentDeath() {
    }

    /** One call at a time: the level belongs to the whole JVM. */
    static synchronized void of(List<HazelcastInstance> members) {
        LoggingSystem logging = LoggingSystem.get(SilentDeath.class.getClassLoader());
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
