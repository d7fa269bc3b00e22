/**
 * Maps entities, ranges and schedules to child keys, and derives a child's traits from
 * its key.
 */
@NullMarked
package io.processhub.internal.core.key;

import org.jspecify.annotations.NullMarked;
