/**
 * The default redundancy strategy, which runs one instance of each child.
 */
@NullMarked
package io.processhub.internal.core.redundancy;

import org.jspecify.annotations.NullMarked;
