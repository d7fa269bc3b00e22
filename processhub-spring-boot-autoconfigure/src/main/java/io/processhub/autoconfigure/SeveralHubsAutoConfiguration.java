package io.processhub.autoconfigure;

import io.processhub.internal.autoconfigure.HubConfiguration;
import io.processhub.internal.autoconfigure.OnNamedHubsCondition;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration for the hubs that are listed under {@code processhub.hubs}. The hubs
 * share one Hazelcast member and are otherwise independent. Each hub has a
 * {@link io.processhub.ProcessHubTemplate} bean with the hub's name.
 * <p>
 * A qualifier with the hub's name selects its {@code ProcessHubTemplate},
 * {@code ProcessHubOperations} or {@code HookRegistry}. Inject
 * {@code Map<String, ProcessHubTemplate>} to get all hubs. An injection point without a
 * qualifier receives the hub named by {@code processhub.primary}. If there is none,
 * startup fails and the report lists the hubs.
 * <p>
 * A {@code Hook} bean with a qualifier receives the events of that hub, and one without
 * receives the events of all hubs. The source of a Spring event is the hub's ID, so an
 * event listener can filter with the condition {@code event.source == 'games'}. Each hub
 * has its own section of the Actuator endpoint.
 * <p>
 * {@code stopHub()} moves one hub's local children to other members and leaves that hub.
 * After {@code startHub()}, the instance rejoins as a new member, and children that were
 * not running anywhere are restarted.
 * <p>
 * After ahead-of-time processing, the hubs' names, the primary hub and each hub's
 * {@code enabled} property can still be changed.
 *
 * @see ProcessHubAutoConfiguration
 */
@AutoConfiguration(before = ProcessHubAutoConfiguration.class,
        afterName = { "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration",
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration" })
@ConditionalOnBooleanProperty(name = "processhub.enabled", matchIfMissing = true)
@Conditional(OnNamedHubsCondition.class)
@Import({ HubConfiguration.class, HubProblemDetailsAutoConfiguration.class })
public final class SeveralHubsAutoConfiguration {

}
