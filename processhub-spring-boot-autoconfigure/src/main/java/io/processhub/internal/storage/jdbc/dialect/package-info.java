/**
 * Statements, and everything about them that depends on the database or its driver. Other
 * packages name no vendor, and use
 * {@link io.processhub.internal.storage.jdbc.dialect.Dialect}, which also describes how
 * to add a database.
 */
@NullMarked
package io.processhub.internal.storage.jdbc.dialect;

import org.jspecify.annotations.NullMarked;
