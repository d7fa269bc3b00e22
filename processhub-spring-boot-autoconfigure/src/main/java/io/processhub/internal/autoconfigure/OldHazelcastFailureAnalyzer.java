package io.processhub.internal.autoconfigure;

import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.annotation.Order;

/**
 * Explains a missing class or method of Hazelcast, which usually means that the build has
 * chosen an unsupported version. Runs before Boot's own analyzers, which report where a
 * class comes from but not which versions work.
 */
@Order(0)
final class OldHazelcastFailureAnalyzer extends AbstractFailureAnalyzer<LinkageError> {

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, LinkageError cause) {
        String missing = String.valueOf(cause.getMessage());
        return missing.replace('/', '.').contains("com.hazelcast.") ? analysis(missing, cause) : null;
    }

    private static FailureAnalysis analysis(String missing, LinkageError cause) {
        return new FailureAnalysis(
                "Hazelcast " + HazelcastInternals.version()
                        + " is on the class path, but it lacks a required class or method: " + missing,
                "Use Hazelcast 5.7 (Hazelcast 5.5 to 5.7 are supported). Set the version in the build (with"
                        + " Spring Boot's Maven parent: <hazelcast.version>5.7.0</hazelcast.version>). All members must run the same major and minor version.",
                cause);
    }

}
