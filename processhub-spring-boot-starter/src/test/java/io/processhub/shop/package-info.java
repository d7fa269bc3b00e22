/** A shop with JPA that runs on several JVMs while faults are injected. */
@NullMarked
package io.processhub.shop;

import org.jspecify.annotations.NullMarked;
