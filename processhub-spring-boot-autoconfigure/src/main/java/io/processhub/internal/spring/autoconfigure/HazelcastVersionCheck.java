package io.processhub.internal.spring.autoconfigure;

import com.hazelcast.version.Version;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import org.slf4j.Logger;

import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Fails startup if Hazelcast is too old. As a post-processor, it runs before any member
 * opens a port, and before any bean uses a method that the old version lacks.
 */
final class HazelcastVersionCheck implements BeanFactoryPostProcessor {

    private static final Logger log = EscapingLogger.of(HazelcastVersionCheck.class);

    private static final Version SUPPORTED = Version.of(5, 7);

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        check(HazelcastInternals.version());
    }

    static void check(String version) {
        String[] numbers = version.split("[^0-9]+");
        Version found = Version.of(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
        if (found.isLessThan(SUPPORTED)) {
            throw new HubStartException("ProcessHub needs Hazelcast " + SUPPORTED + " or later; this is Hazelcast "
                    + version
                    + ". Earlier versions have a critical vulnerability (CVE-2026-107726), so the build must override hazelcast.version.",
                    """
                            Set hazelcast.version to 5.7.0 in the build, and stop all members before you deploy that change:
                                - With Spring Boot's Maven parent: <hazelcast.version>5.7.0</hazelcast.version>
                                - With Gradle's dependency management plugin: extra["hazelcast.version"] = "5.7.0"
                                - With an imported BOM, which ignores that property: manage com.hazelcast:hazelcast:5.7.0 yourself""");
        }
        if (found.isGreaterThan(SUPPORTED)) {
            log.warn("Hazelcast {} is newer than the version that ProcessHub is tested with ({}). Failure detection and"
                    + " takeover may not work as documented. Set hazelcast.version in the build to select the tested"
                    + " version; that change requires a stop of all members.", version, SUPPORTED);
        }
    }

}
