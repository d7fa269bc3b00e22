/**
 * Creates running hubs from the application's properties. {@link HubConfiguration} is the
 * entry point for both auto-configurations. {@link HubRegistrar} lists the beans of a
 * hub, and {@link HazelcastConfiguration} provides the Hazelcast member that all hubs
 * share.
 *
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>Each named hub sees its properties under the names that a single hub uses, so the
 * same code creates the beans in both cases.</li>
 * <li>Qualifiers are set on the bean definitions after they are registered, because a
 * {@code BeanRegistrar} cannot declare them.</li>
 * <li>A member on which a hub is disabled still stores its share of that hub's maps, so
 * it needs the hub's map configuration.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
