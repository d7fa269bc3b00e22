package io.processhub.internal.spring.autoconfigure;

import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Determines the name that identifies the members of one application: {@code
 * spring.application.name}, or else the name of the {@code @SpringBootApplication} class.
 * Unlike a path or a jar name, it is the same on all machines and across versions.
 */
final class ApplicationName {

    private static final Logger log = EscapingLogger.of(ApplicationName.class);

    /** The fallback if there is no {@code @SpringBootApplication} class. */
    private static final String NONE = "processhub";

    private ApplicationName() {
    }

    static String of(Environment environment, ListableBeanFactory beans) {
        String name = environment.getProperty("spring.application.name", "");
        return StringUtils.hasText(name) ? name.strip() : ofClass(beans);
    }

    private static String ofClass(ListableBeanFactory beans) {
        for (String bean : BeanFactoryUtils.beanNamesForAnnotationIncludingAncestors(beans,
                EnableAutoConfiguration.class)) {
            Class<?> type = beans.getType(bean);
            if (type != null) {
                String name = ClassUtils.getUserClass(type).getName();
                log.info(
                        "spring.application.name is not set, so the class name {} is used as the application name. "
                                + "Set the property so that members still find each other if the class is renamed.",
                        name);
                return name;
            }
        }
        return NONE;
    }

}
