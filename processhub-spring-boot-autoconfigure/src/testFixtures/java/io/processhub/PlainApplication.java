package io.processhub;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.autoconfigure.SeveralHubsAutoConfiguration;
import io.processhub.support.LongRun;

import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.LifecycleAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Declares a test application with only the auto-configuration that the starter needs.
 * All optional dependencies are on the test class path, so Actuator, tracing and Spring
 * Cloud would otherwise dominate the startup time. Tests of those integrations enable all
 * auto-configuration, as does the {@link LongRun long run}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@SpringBootConfiguration
@ImportAutoConfiguration({ PropertyPlaceholderAutoConfiguration.class, LifecycleAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class, JacksonAutoConfiguration.class,
        ProcessHubAutoConfiguration.class, SeveralHubsAutoConfiguration.class })
@Import(PlainApplication.FullAutoConfiguration.class)
public @interface PlainApplication {

    @ConditionalOnProperty("processhub.long")
    @EnableAutoConfiguration
    class FullAutoConfiguration {

    }

}
