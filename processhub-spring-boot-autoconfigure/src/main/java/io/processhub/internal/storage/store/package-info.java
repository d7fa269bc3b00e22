/**
 * The stored format of states, idempotency keys and messages, and the stores that hold
 * them. Start with {@link StateStore}.
 */
@NullMarked
package io.processhub.internal.storage.store;

import org.jspecify.annotations.NullMarked;
