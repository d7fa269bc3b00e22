package io.processhub.autoconfigure;

import io.processhub.Hub;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.autoconfigure.HubConfiguration;
import io.processhub.internal.autoconfigure.OnNamedHubsCondition;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for a single hub and its {@link ProcessHubTemplate}. Applies unless
 * {@code processhub.enabled} is {@code false} or {@code processhub.hubs} is set.
 * <p>
 * With one hub or several, the starter has these effects outside its own beans and
 * threads:
 * <ul>
 * <li>While a HikariCP pool is exhausted, a child's thread borrows from a reserve.</li>
 * <li>If the hub shares a pool, it restores the settings of the connections that it
 * borrows.</li>
 * <li>A listener on the transaction managers tracks the transactions of each thread.</li>
 * <li>A child's Spring transaction includes the hub's writes, and has an idle
 * timeout.</li>
 * <li>The hub runs the event listeners and scheduled methods of a child's bean.</li>
 * <li>Advice on a child's Spring proxy observes each attempt of a call. A call that
 * commits a state or a message ignores the {@code Async} annotation.</li>
 * <li>With a database, schema initializers and eager {@code JdbcTemplate} beans are
 * created before the hub.</li>
 * <li>Children stop before lifecycle beans, and data sources close after the hub.</li>
 * <li>Readiness becomes {@code REFUSING_TRAFFIC} if a hub has lost its cluster and needs
 * a restart.</li>
 * <li>With Spring Cloud, the service registration gets the member's address, and requests
 * for a child are routed to its member.</li>
 * <li>The application's Hazelcast {@code Config} gets the hub's settings. All Hazelcast
 * instances in the JVM use a clock that never jumps.</li>
 * <li>Hazelcast's JCache provider is hidden, unless the application uses Hazelcast
 * itself.</li>
 * <li>With the {@code jdbc} store and reactive transactions, global Reactor hooks let
 * {@code send} detect such a transaction.</li>
 * <li>The virtual thread scheduler gets more carrier threads while all are occupied,
 * unless {@code processhub.virtual-threads.add-carriers} is {@code false}.</li>
 * </ul>
 *
 * @see SeveralHubsAutoConfiguration
 */
@AutoConfiguration(afterName = { "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration",
        "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration" })
@ConditionalOnBooleanProperty(name = "processhub.enabled", matchIfMissing = true)
@Conditional(OnNamedHubsCondition.None.class)
@Import({ HubConfiguration.class, HubProblemDetailsAutoConfiguration.class })
public final class ProcessHubAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    ProcessHubTemplate processHubTemplate(Hub hub) {
        return new ProcessHubTemplate(hub);
    }

}
