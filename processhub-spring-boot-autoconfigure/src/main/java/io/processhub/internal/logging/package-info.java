/**
 * Formats, escapes and throttles log messages.
 */
@NullMarked
package io.processhub.internal.logging;

import org.jspecify.annotations.NullMarked;
