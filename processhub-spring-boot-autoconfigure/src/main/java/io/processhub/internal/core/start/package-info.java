/**
 * Decides when a claimed child starts, restarts or is promoted, and what delays it: a
 * backoff, a start limit or a quarantine. Start reading at {@link Restarts}.
 */
@NullMarked
package io.processhub.internal.core.start;

import org.jspecify.annotations.NullMarked;
