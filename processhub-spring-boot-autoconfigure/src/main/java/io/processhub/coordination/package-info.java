/**
 * The settings that a hub runs with.
 */
@NullMarked
package io.processhub.coordination;

import org.jspecify.annotations.NullMarked;
