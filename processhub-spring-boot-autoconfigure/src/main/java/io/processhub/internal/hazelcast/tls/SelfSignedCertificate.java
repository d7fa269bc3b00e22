package io.processhub.internal.hazelcast.tls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.stream.Stream;

import javax.security.auth.x500.X500Principal;

/**
 * Wraps a public key in a minimal X.509 certificate (RFC 5280, section 4.1), which TLS
 * requires and for which the JDK has no public builder. This class only lays out the
 * fields; the JDK signs and parses them. The certificate never expires, so that clocks do
 * not matter.
 */
final class SelfSignedCertificate {

    private static final int INTEGER = 0x02;

    private static final int BIT_STRING = 0x03;

    private static final int UTC_TIME = 0x17;

    private static final int GENERALIZED_TIME = 0x18;

    private static final int SEQUENCE = 0x30;

    /** The algorithm identifier 1.2.840.10045.4.3.2. */
    private static final byte[] ECDSA_WITH_SHA256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");

    private SelfSignedCertificate() {
    }

    static X509Certificate of(KeyPair keys) throws GeneralSecurityException {
        byte[] name = new X500Principal("CN=processhub-member").getEncoded();
        byte[] validity = field(SEQUENCE, field(UTC_TIME, "700101000000Z".getBytes(StandardCharsets.US_ASCII)),
                field(GENERALIZED_TIME, "99991231235959Z".getBytes(StandardCharsets.US_ASCII)));
        byte[] content = field(SEQUENCE, field(INTEGER, new byte[] { 1 }), ECDSA_WITH_SHA256, name, validity, name,
                keys.getPublic().getEncoded());
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(content);
        byte[] signed = field(SEQUENCE, content, ECDSA_WITH_SHA256,
                field(BIT_STRING, new byte[] { 0 }, signature.sign()));
        return (X509Certificate) CertificateFactory.getInstance("X.509")
            .generateCertificate(new ByteArrayInputStream(signed));
    }

    /** Encode a field of less than 64 KB in DER. */
    private static byte[] field(int tag, byte[]... parts) {
        int length = Stream.of(parts).mapToInt((part) -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length > 0xff) {
            out.write(0x82);
            out.write(length >> 8);
        }
        else if (length > 0x7f) {
            out.write(0x81);
        }
        out.write(length);
        Stream.of(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

}
