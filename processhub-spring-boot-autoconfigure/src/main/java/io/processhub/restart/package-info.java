/**
 * The reasons why a child ends.
 */
@NullMarked
package io.processhub.restart;

import org.jspecify.annotations.NullMarked;
