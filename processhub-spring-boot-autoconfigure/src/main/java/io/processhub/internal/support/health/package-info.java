/**
 * The conditions that components record for health details and meters.
 */
@NullMarked
package io.processhub.internal.support.health;

import org.jspecify.annotations.NullMarked;
