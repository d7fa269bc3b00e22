/**
 * Shares the application's Hikari pools between callers, children and background work.
 * The hub's own connections are not involved.
 */
@NullMarked
package io.processhub.internal.storage.jdbc.reserve;

import org.jspecify.annotations.NullMarked;
