/** The internal sizes that tests can shrink. */
@NullMarked
package io.processhub.internal.support.size;

import org.jspecify.annotations.NullMarked;
