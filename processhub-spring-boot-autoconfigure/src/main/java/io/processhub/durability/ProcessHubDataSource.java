package io.processhub.durability;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.beans.factory.annotation.Qualifier;

/**
 * Qualifier for the {@code DataSource} bean whose database holds the tables of
 * ProcessHub. Without it, hubs use the application's primary {@code DataSource}. Declare
 * the bean with {@code @Bean(defaultCandidate = false)}, so that it does not replace the
 * one that Spring Boot configures:
 *
 * <pre>
 * &#64;Bean(defaultCandidate = false)
 * &#64;ProcessHubDataSource
 * DataSource hubDataSource() {
 *     return DataSourceBuilder.create().url(url).username(user).password(password).build();
 * }
 * </pre>
 * <p>
 * The bean applies to the stores and the arbiter of all hubs. A transaction of the
 * application can include a child's state or a message only if it reaches the same
 * database. See {@code docs/reference/connections.md} for when the hub opens its own
 * connections, and when it shares the pool.
 */
@Target({ ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface ProcessHubDataSource {

}
