/** The generated test of whole applications. */
@NullMarked
package io.processhub.generated;

import org.jspecify.annotations.NullMarked;
