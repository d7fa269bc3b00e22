/**
 * The implementation of ProcessHub. Nothing in this package or its subpackages is API:
 * types may change or disappear in any release, even if they are public.
 */
@NullMarked
package io.processhub.internal;

import org.jspecify.annotations.NullMarked;
