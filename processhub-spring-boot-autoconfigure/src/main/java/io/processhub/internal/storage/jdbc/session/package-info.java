/**
 * Opens, checks, times out and replaces the hub's connections.
 * <ul>
 * <li>{@code SqlExecutor} runs the work of the stores, usually on a
 * {@code HubConnectionPool}.</li>
 * <li>{@code ArbiterConnection} runs the arbiter's, on which leases depend.</li>
 * <li>{@code PrimaryServer} keeps both on the primary server.</li>
 * <li>{@code DatabaseMatcher} joins and watches the transactions of the application.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.storage.jdbc.session;

import org.jspecify.annotations.NullMarked;
