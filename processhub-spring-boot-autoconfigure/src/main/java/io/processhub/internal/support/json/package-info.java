/**
 * Serialization of arguments, messages, replies and state. Values are written as JSON by
 * a mapper that is independent of the application's. A value that would be altered or
 * emptied by serialization is rejected by the sender.
 * <p>
 * Start with {@link ValueJson}. {@link ValueModule} contains the deviations from
 * Jackson's defaults.
 */
@NullMarked
package io.processhub.internal.support.json;

import org.jspecify.annotations.NullMarked;
