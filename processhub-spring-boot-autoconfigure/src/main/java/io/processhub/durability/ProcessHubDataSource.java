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
 * one that Spring Boot configures.
 * <p>
 * The bean applies to the stores and the arbiter of all hubs. With or without it, a hub
 * opens its own connections on demand where it can, and tries to reconnect several times
 * per second during an outage. For HikariCP, they have the pool's driver properties,
 * current credentials, schema, catalog, {@code connection-init-sql} and
 * {@code max-lifetime}. An expired connection stays in use until the hub's pool is full.
 * The hub also opens its own if there is no pool, as with {@code DriverManagerDataSource}
 * or an {@code EmbeddedDatabase}.
 * <p>
 * With a proxy, wrapper or routing {@code DataSource} around HikariCP, the hub opens its
 * own connections if a check at startup finds that they have the same database, user and
 * schema and can read the tables. They bypass the wrapper, but follow a change of the
 * default route. If that check fails, or the database is down at startup, the hub shares
 * the pool.
 * <p>
 * The hub also shares any other kind of pool, and every pool if
 * {@code processhub.durability.connections} is 0. It then logs a warning at startup,
 * unless the bean has this qualifier. A write that gets no connection fails with the
 * pool's name.
 * <p>
 * A tracing wrapper around HikariCP must forward {@code unwrap}, as datasource-proxy
 * does.
 * <p>
 * While the database refuses some of the hub's storage connections, the hub keeps the
 * others beyond HikariCP's {@code max-lifetime}, because it might be unable to replace
 * them. A stopped hub or a paused application context keeps its connections and its
 * heartbeat, because its Hazelcast member still holds data.
 * <p>
 * Messages, alarms, event listeners and scheduled methods share a part of the
 * application's pool. If none of those connections is available, the hub does not invoke
 * a <code>&#64;Transactional</code> method until it has one, and the wait does not count
 * as a failed attempt. Any other method waits for up to the pool's
 * {@code connection-timeout}, and then fails. Messages and alarms are then retried, but
 * listeners and scheduled methods are not.
 */
@Target({ ElementType.FIELD, ElementType.METHOD, ElementType.PARAMETER, ElementType.TYPE, ElementType.ANNOTATION_TYPE })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Qualifier
public @interface ProcessHubDataSource {

}
