/**
 * What the hub attaches to a thread that runs application code, such as its requester and
 * its timeout. Start reading at {@link ThreadContext}.
 */
@NullMarked
package io.processhub.internal.support.context;

import org.jspecify.annotations.NullMarked;
