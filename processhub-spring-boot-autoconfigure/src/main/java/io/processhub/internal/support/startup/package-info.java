/**
 * Reports why the application's startup is waiting or has failed.
 */
@NullMarked
package io.processhub.internal.support.startup;

import org.jspecify.annotations.NullMarked;
