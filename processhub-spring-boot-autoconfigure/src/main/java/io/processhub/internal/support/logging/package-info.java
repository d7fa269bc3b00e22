/**
 * Formats, escapes and throttles log messages.
 */
@NullMarked
package io.processhub.internal.support.logging;

import org.jspecify.annotations.NullMarked;
