/**
 * The interfaces through which the rest of the hub reserves and watches the application's
 * database connections.
 */
@NullMarked
package io.processhub.internal.storage.connection;

import org.jspecify.annotations.NullMarked;
