/**
 * <b>What can be set</b>, and what is wrong with it. Begin with
 * {@link ProcessHubProperties}.
 *
 * <p>
 * <b>Settings</b>
 * <ul>
 * <li>{@link ProcessHubProperties}: {@code processhub.*}</li>
 * <li>{@link ClusterProperties}, {@link DistributionProperties},
 * {@link DurabilityProperties}, {@link MigrationProperties},
 * {@link PartitionToleranceProperties}, {@link RedundancyProperties},
 * {@link RestartProperties}, {@link SourceProperties}: its parts</li>
 * <li>{@link StaticChildren}, {@link ArgsBinder}: {@code processhub.children}</li>
 * <li>{@link ComparedSettings}: what has to be the same on all members</li>
 * </ul>
 *
 * <p>
 * <b>Several hubs</b>
 * <ul>
 * <li>{@link HubNames}, {@link HubView}, {@link HubScopedPropertySource}: what one of
 * them sees</li>
 * </ul>
 *
 * <p>
 * <b>Mistakes</b>
 * <ul>
 * <li>{@link HubKeys}, {@link SettingPlaces}: keys that are misspelt, or at the wrong
 * place</li>
 * <li>{@link MapKeys}: names that would not stay as they were typed</li>
 * <li>{@link StrictValueBindHandler}, {@link BareNumber}, {@link LegibleText},
 * {@link YamlScalar}, {@link MemberAddress}: values that would be taken for others</li>
 * <li>{@link Setting}: names the property that is to blame</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.autoconfigure.properties;

import org.jspecify.annotations.NullMarked;
