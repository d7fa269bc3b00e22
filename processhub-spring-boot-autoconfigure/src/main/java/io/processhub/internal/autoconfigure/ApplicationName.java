package io.processhub.internal.autoconfigure;

import io.processhub.internal.runtime.EscapingLogger;
import org.slf4j.Logger;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * What the members of one application have in common, and those of others have not: its
 * name, or the class that is annotated with {@code @SpringBootApplication}. That stays
 * the same on all machines and in later versions, unlike a path or the name of a jar.
 */
final class ApplicationName {

    private static final Logger log = EscapingLogger.of(ApplicationName.class);

    /** Of applications that are not Boot's. */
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
                log.info("spring.application.name is not set, so members of {} are the same application", name);
                return name;
            }
        }
        return NONE;
    }

}
