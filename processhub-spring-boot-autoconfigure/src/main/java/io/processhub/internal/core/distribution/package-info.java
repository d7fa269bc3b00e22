/** What the built-in distribution strategies know in addition to the public API. */
@NullMarked
package io.processhub.internal.core.distribution;

import org.jspecify.annotations.NullMarked;
