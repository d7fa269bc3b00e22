/**
 * JDBC storage for durable children and their state.
 */
@NullMarked
package io.processhub.durability;

import org.jspecify.annotations.NullMarked;
