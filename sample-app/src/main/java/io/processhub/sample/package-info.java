/**
 * A sample uptime monitor that runs one supervised child for each monitored URL,
 * distributed across the members of a cluster.
 * <p>
 * Start with {@link UptimeMonitor}, the child type, and {@link SampleApplication}, which
 * starts a member. The {@code sample.api} package contains the REST API, {@code
 * sample.input} parses request bodies, and {@code sample.cluster} lists the members. This
 * package does not depend on any of them. Monitors report to the entities in
 * {@code sample.incident}.
 */
@NullMarked
package io.processhub.sample;

import org.jspecify.annotations.NullMarked;
