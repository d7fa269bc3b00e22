/**
 * Mutual TLS 1.3 between members, with the JDK's {@code SSLEngine} and a Spring Boot SSL
 * bundle. Hazelcast Community has no TLS, so {@code bridge.TlsChannel} adds it to
 * Hazelcast's connections. Nothing in this package depends on Hazelcast.
 * <p>
 * A peer is identified by its certificate alone. Host names are not verified, because
 * members connect to IP addresses that change, and all members have the same rights.
 */
@NullMarked
package io.processhub.internal.hazelcast.tls;

import org.jspecify.annotations.NullMarked;
