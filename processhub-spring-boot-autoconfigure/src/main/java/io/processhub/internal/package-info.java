/**
 * The implementation of ProcessHub. Nothing in this package or its subpackages is API:
 * types may change or disappear in any release, even if they are public.
 * <p>
 * Its subpackages are layers, each of which uses only the earlier ones: {@code support},
 * {@code core}, {@code cluster}, {@code storage}, {@code execution}, {@code feature},
 * {@code member}, {@code hazelcast} and {@code spring}. The few classes in this package
 * are those that the root package of the API needs.
 */
@NullMarked
package io.processhub.internal;

import org.jspecify.annotations.NullMarked;
