/**
 * Built-in distribution strategies, which select the members on which a child should run.
 * Given the same members and children, a strategy returns the same result on every
 * member. The default is consistent hashing. See {@code
 * docs/reference/distribution.md}.
 */
@NullMarked
package io.processhub.distribution;

import org.jspecify.annotations.NullMarked;
