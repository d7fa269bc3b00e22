/**
 * Shows the cluster as seen by this member: {@link ClusterController} as JSON, and
 * {@link MapController} as a live dashboard. The dashboard's HTML, CSS and JavaScript are
 * in the {@code static/map} resource directory.
 */
@NullMarked
package io.processhub.sample.cluster;

import org.jspecify.annotations.NullMarked;
