/**
 * Selects the owners of a child. It decorates the application's distribution strategy for
 * child types, zones, replicas and ranges.
 */
@NullMarked
package io.processhub.internal.core.placement;

import org.jspecify.annotations.NullMarked;
