/**
 * Interfaces for the storage of durable children and their state.
 */
@NullMarked
package io.processhub.runtime;

import org.jspecify.annotations.NullMarked;
