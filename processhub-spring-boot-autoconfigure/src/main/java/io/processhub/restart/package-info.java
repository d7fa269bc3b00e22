/**
 * Types that describe why a child ended and whether it is restarted.
 */
@NullMarked
package io.processhub.restart;

import org.jspecify.annotations.NullMarked;
