/**
 * Actuator support: the endpoint, the health indicator and their auto-configuration.
 */
@NullMarked
package io.processhub.actuate;

import org.jspecify.annotations.NullMarked;
