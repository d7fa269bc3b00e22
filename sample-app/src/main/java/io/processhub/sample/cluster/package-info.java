/**
 * <b>The cluster, as this member sees it.</b> The page of the map is in the resources,
 * under {@code static/map}.
 *
 * <ul>
 * <li>{@link ClusterController}: the members, and how many monitors each runs</li>
 * <li>{@link MapController}: serves the map and keeps it up to date</li>
 * <li>{@link MapView}: what the map shows</li>
 * <li>{@link MapNews}: wakes those who show it</li>
 * </ul>
 */
@NullMarked
package io.processhub.sample.cluster;

import org.jspecify.annotations.NullMarked;
