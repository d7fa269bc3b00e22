/**
 * Built-in partition tolerance strategies, which determine how many members must be
 * connected to run children. {@link Divergence} has no minimum, and
 * {@link DatabaseArbiter} requires a quorum of voters. See
 * {@code docs/reference/partition-tolerance.md}.
 */
@NullMarked
package io.processhub.partition;

import org.jspecify.annotations.NullMarked;
