/**
 * Actuator support: the endpoint with its dashboard, the health indicator and their
 * auto-configuration. See {@code docs/reference/actuator.md}.
 */
@NullMarked
package io.processhub.actuate;

import org.jspecify.annotations.NullMarked;
