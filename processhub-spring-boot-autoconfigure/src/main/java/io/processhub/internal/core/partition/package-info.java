/**
 * The built-in partition tolerance strategies that require a quorum of voters.
 */
@NullMarked
package io.processhub.internal.core.partition;

import org.jspecify.annotations.NullMarked;
