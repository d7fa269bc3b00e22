/**
 * Connects a hub to a Spring Boot application: auto-configuration, {@code @HubScheduled}
 * methods, Actuator, Micrometer, Spring Cloud and the test kits. No other package depends
 * on it.
 */
@NullMarked
package io.processhub.internal.spring;

import org.jspecify.annotations.NullMarked;
