/**
 * Digests of text, and suggestions for misspelled names.
 */
@NullMarked
package io.processhub.internal.support.text;

import org.jspecify.annotations.NullMarked;
