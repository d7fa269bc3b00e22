/**
 * Reads and watches stored states without involving their children. Start with
 * {@link StateReader} and {@link Watches}.
 * <p>
 * Members only tell each other that a state has changed. The value always comes from the
 * store, so it is committed, and a lost or reordered notification only delays it.
 */
@NullMarked
package io.processhub.internal.execution.query;

import org.jspecify.annotations.NullMarked;
