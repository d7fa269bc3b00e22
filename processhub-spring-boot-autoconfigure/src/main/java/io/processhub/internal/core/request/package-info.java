/**
 * Executes the requests to start, stop, update or pause a child, on the caller's member
 * and on the owner.
 */
@NullMarked
package io.processhub.internal.core.request;

import org.jspecify.annotations.NullMarked;
