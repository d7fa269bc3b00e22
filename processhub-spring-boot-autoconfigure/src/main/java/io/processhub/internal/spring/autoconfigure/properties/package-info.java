/**
 * The {@code processhub.*} configuration properties and their validation. Start with
 * {@link ProcessHubProperties}. If an application has several hubs,
 * {@link HubScopedProperties} binds the properties of each one.
 * <p>
 * Validation is stricter than Spring Boot's binding: misspelled or misplaced keys, and
 * keys or values that binding would silently alter, cause startup to fail with a report
 * that names the property.
 */
@NullMarked
package io.processhub.internal.spring.autoconfigure.properties;

import org.jspecify.annotations.NullMarked;
