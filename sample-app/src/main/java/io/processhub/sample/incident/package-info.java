/**
 * Incidents, which show entities, transactions, messages and watches working together.
 * Start with {@link IncidentEntity}.
 */
@NullMarked
package io.processhub.sample.incident;

import org.jspecify.annotations.NullMarked;
