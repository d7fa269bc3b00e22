package io.processhub.internal.hazelcast.tls;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The first bytes of a connection, by which members recognize each other. */
public final class ProtocolHeaders {

    private ProtocolHeaders() {
    }

    /** Return the header that both sides of a Hazelcast member connection send. */
    public static byte[] member() {
        return "HZC".getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Return the response of a member with TLS to an unencrypted {@link #member} header.
     * It contains a hash of the cluster name, so that the members of another application
     * on the same machine do not mistake it for a misconfigured peer.
     */
    public static byte[] tlsRequired(String clusterName) {
        return ("TLS" + HexFormat.of().toHexDigits(clusterName.hashCode())).getBytes(StandardCharsets.US_ASCII);
    }

}
