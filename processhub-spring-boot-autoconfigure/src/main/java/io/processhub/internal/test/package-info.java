/**
 * Runs a child without a hub, for the test kits.
 */
@NullMarked
package io.processhub.internal.test;

import org.jspecify.annotations.NullMarked;
