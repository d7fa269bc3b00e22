/** Tests applications that depend on ProcessHub through the starter. */
@NullMarked
package io.processhub.starter;

import org.jspecify.annotations.NullMarked;
