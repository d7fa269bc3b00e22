/**
 * Auto-configuration for one hub or for several named hubs.
 * <h2>Property validation</h2>
 * <p>
 * Unknown and misread properties fail startup, as {@code docs/reference/configuration.md}
 * describes. An unknown environment variable causes only a warning, because other
 * software may use it. A number without a unit is accepted and logged if it is plausible
 * as milliseconds or bytes, such as a {@code shutdown-timeout} of 60000. Leading and
 * trailing whitespace is removed from values. A value that contains {@code #} between
 * spaces must be a quoted YAML string.
 * <h2>TLS between members</h2>
 * <p>
 * The SSL bundle can be in PEM or JKS form. A member reads no cluster data from a peer
 * before both have presented a trusted certificate. Reloading the bundle affects only new
 * connections.
 * <p>
 * A handshake times out after 10 seconds. A member holds at most 128 unauthenticated
 * connections, and closes the oldest to make room. Incoming handshakes use at most one
 * core, and do not run on the threads that carry leases and heartbeats. A failed
 * handshake is logged once for each host and cause, and at most once in 10 seconds.
 * Connections that begin no handshake, such as TCP health probes, are logged at debug
 * level.
 * <p>
 * If members with different TLS settings start at the same time, only one group starts. A
 * member of a version without TLS support does not check for a mismatch, and forms a
 * separate cluster.
 * <h2>Jackson inside the Hazelcast jar</h2>
 * <p>
 * Hazelcast 5.7.0 uses its shaded Jackson 2.21.2 and 3.1.2 for {@code HazelcastJsonValue}
 * and Jet. ProcessHub uses neither, nor Hazelcast's SQL or client protocol. The Java
 * deserialization filter of its member rejects all classes below
 * {@code com.hazelcast.shaded}. This assessment of December 2026 is based on the class
 * references in the 5.7.0 jar:
 * <ul>
 * <li>CVE-2026-54512 to CVE-2026-54518, CVE-2026-91776, CVE-2026-91777 and others affect
 * {@code jackson-databind}, to which no Hazelcast class refers.</li>
 * <li>CVE-2026-89407 affects a check of numeric strings in {@code jackson-core} that only
 * {@code jackson-databind} calls.</li>
 * <li>CVE-2026-68494 affects the non-blocking parser, and CVE-2026-89425 the
 * {@code DataInput} parser. No Hazelcast class creates either.</li>
 * </ul>
 */
@NullMarked
package io.processhub.autoconfigure;

import org.jspecify.annotations.NullMarked;
