/**
 * The default synchronization strategy, which sends each change to every member.
 */
@NullMarked
package io.processhub.internal.core.synchronization;

import org.jspecify.annotations.NullMarked;
