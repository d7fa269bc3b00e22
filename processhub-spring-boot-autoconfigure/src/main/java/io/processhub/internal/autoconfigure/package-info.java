/**
 * <b>From settings to a running hub.</b> Begin with {@link ProcessHubAutoConfiguration},
 * or with {@link SeveralHubsAutoConfiguration} if {@code processhub.hubs} names some.
 *
 * <p>
 * <b>The hub</b>
 * <ul>
 * <li>{@link ProcessHubAutoConfiguration}, {@link OneHubConfiguration}: an only one</li>
 * <li>{@link SeveralHubsAutoConfiguration}, {@link OnHubs}, {@link HubRegistrar},
 * {@link HubBeans}, {@link HubBeanLocator}: several</li>
 * <li>{@link Strategies}: built-in ones, and beans of the application</li>
 * <li>{@link OwnApplication}: what the other members are told of it</li>
 * </ul>
 *
 * <p>
 * <b>Its Hazelcast member</b>
 * <ul>
 * <li>{@link HazelcastConfiguration}, {@link OwnMember}, {@link HubNode}: the
 * application's own, or one that nobody else is given</li>
 * <li>{@link Joining}, {@link ApplicationName}: how it finds the others, and who they
 * are</li>
 * <li>{@link HubMaps}: its maps</li>
 * <li>{@link CachingProvidersAutoConfiguration}: leaves the caches of the application
 * alone</li>
 * </ul>
 *
 * <p>
 * <b>What outlives all members</b>
 * <ul>
 * <li>{@link DatabaseArbitration}: a database that says who votes</li>
 * <li>{@link DurabilityConfiguration}, {@link DurableDatabase}, {@link DurableStores}:
 * the database</li>
 * <li>{@link UnpooledHikariDataSource}: the arbiter's connections</li>
 * <li>{@link ShutdownOrder}: keeps the database open for the last checkpoints</li>
 * <li>{@link TestRows}: separate rows for the hubs of tests</li>
 * </ul>
 *
 * <p>
 * <b>What to say when the application does not start</b>
 * <ul>
 * <li>{@link HubStartFailureAnalyzer}: what the hub itself says</li>
 * <li>{@link AmbiguousHubFailureAnalyzer}, {@link WrongValueFailureAnalyzer},
 * {@link OldHazelcastFailureAnalyzer}: what others say, in words that help</li>
 * </ul>
 *
 * <p>
 * <b>Checks</b>
 * <ul>
 * <li>{@link LeaseCheck}, {@link ExpectedFailover}: do the times fit together?</li>
 * <li>{@link AotSwitchCheck}, {@link BeanSwitch}: has a property that selects beans
 * changed since ahead-of-time processing?</li>
 * <li>{@link OldPlatform}: is the platform new enough?</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Each of several hubs sees its settings under the names that an only hub has, so
 * whatever reads settings is the same for both.</li>
 * <li>Qualifiers are set on the bean definitions after they are registered, since
 * Spring's registrar does not take them.</li>
 * <li>A node that does not run one of the hubs still has its part of the maps, so it
 * needs that hub's settings for them.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.autoconfigure;

import org.jspecify.annotations.NullMarked;
