/**
 * Auto-configuration for Actuator: the endpoint with its dashboard, the health indicator
 * and the meters. See {@code docs/reference/actuator.md}.
 */
@NullMarked
package io.processhub.actuate;

import org.jspecify.annotations.NullMarked;
