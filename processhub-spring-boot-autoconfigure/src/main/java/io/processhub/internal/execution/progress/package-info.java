/** The progress that running work publishes on its own member. */
@NullMarked
package io.processhub.internal.execution.progress;

import org.jspecify.annotations.NullMarked;
