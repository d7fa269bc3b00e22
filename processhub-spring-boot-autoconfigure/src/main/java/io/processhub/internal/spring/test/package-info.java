/**
 * Runs a child without a hub, for the test kits.
 */
@NullMarked
package io.processhub.internal.spring.test;

import org.jspecify.annotations.NullMarked;
