/**
 * Support for storing durable children and their state.
 * {@link io.processhub.durability.ProcessHubDataSource} selects the hub's database, and
 * {@link io.processhub.durability.ChildRecordCodec} helps to write a custom store.
 * <p>
 * See {@code docs/guides/database.md} for the setup, {@code docs/reference/tables.md} for
 * the schema, and {@code docs/reference/connections.md} for connections and locks.
 */
@NullMarked
package io.processhub.durability;

import org.jspecify.annotations.NullMarked;
