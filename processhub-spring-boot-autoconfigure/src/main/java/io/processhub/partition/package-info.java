/**
 * Built-in partition tolerance strategies, which determine how many members must be
 * connected to run children. The default, {@link Divergence}, has no minimum. The other
 * strategies require a quorum of voters.
 */
@NullMarked
package io.processhub.partition;

import org.jspecify.annotations.NullMarked;
