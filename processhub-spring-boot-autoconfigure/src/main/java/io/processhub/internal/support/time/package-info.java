/**
 * The library's only source of time, and its one formula for delays between retries. Work
 * that runs later or repeatedly is a {@link io.processhub.internal.support.thread.Job}.
 */
@NullMarked
package io.processhub.internal.support.time;

import org.jspecify.annotations.NullMarked;
