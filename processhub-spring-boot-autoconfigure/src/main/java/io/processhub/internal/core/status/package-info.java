/**
 * The values in which members report the status of children, sources and themselves.
 */
@NullMarked
package io.processhub.internal.core.status;

import org.jspecify.annotations.NullMarked;
