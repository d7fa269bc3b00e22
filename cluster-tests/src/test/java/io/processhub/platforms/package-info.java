/**
 * Runs members against the real programs that the manual names, with the files in
 * {@code docs/deploy}. Run these tests with {@code .ci/long platforms}.
 */
@NullMarked
package io.processhub.platforms;

import org.jspecify.annotations.NullMarked;
