package io.processhub;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.autoconfigure.SeveralHubsAutoConfiguration;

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
 * An application that has the starter and nothing else. Our tests have all that is
 * optional on their class path, and most of a start would go to Actuator, tracing and
 * Spring Cloud. Tests of how a hub gets along with those enable all auto-configuration,
 * and so does the {@link LongRun long run}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@SpringBootConfiguration
@ImportAutoConfiguration({ PropertyPlaceholderAutoConfiguration.class, LifecycleAutoConfiguration.class,
        ApplicationAvailabilityAutoConfiguration.class, JacksonAutoConfiguration.class,
        ProcessHubAutoConfiguration.class, SeveralHubsAutoConfiguration.class })
@Import(PlainApplication.Everything.class)
public @interface PlainApplication {

    @ConditionalOnProperty("processhub.long")
    @EnableAutoConfiguration
    class Everything {

    }

}
