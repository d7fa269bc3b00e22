package io.processhub;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Sets the timeout of calls that are made through a
 * {@linkplain ProcessHubOperations#client(Class, String) client}. On an interface, it
 * applies to all methods. On a method, it applies to that method and takes precedence.
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface CallTimeout {

    /**
     * The timeout, in the duration format of {@code application.yml}.
     * @return a duration such as {@code 2s} or {@code 250ms}
     */
    String value();

}
