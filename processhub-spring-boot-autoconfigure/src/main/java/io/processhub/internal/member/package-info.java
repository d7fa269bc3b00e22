/**
 * Assembles and runs a hub on one member. The package {@code core} makes the decisions,
 * and this package executes them. Start reading at the package {@code hub}, which
 * assembles the others.
 */
@NullMarked
package io.processhub.internal.member;

import org.jspecify.annotations.NullMarked;
