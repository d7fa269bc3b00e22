package io.processhub.internal.hazelcast.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.X509TrustManager;

import io.processhub.internal.support.time.Time;

/**
 * Supplies TLS settings with a key that this member generates and that never leaves its
 * memory. A peer is trusted if it has published its certificate. A new key is used only
 * after it has been published, so a database outage merely postpones a rotation.
 */
public final class GeneratedKeys implements Supplier<TlsContext> {

    private final Duration rotation;

    private final Predicate<String> published;

    private volatile Key current;

    /**
     * The next key while it is being published, and afterwards the previous one, which a
     * handshake may still use.
     */
    private Key other;

    private boolean rotating;

    private record Key(TlsContext context, String certificate, long createdAt) {
    }

    /**
     * Generate the first key.
     * @param published tests whether another member has published a certificate, given in
     * Base64
     */
    public GeneratedKeys(Duration rotation, Predicate<String> published) {
        this.rotation = rotation;
        this.published = published;
        this.current = generate();
        this.other = this.current;
    }

    @Override
    public TlsContext get() {
        return this.current.context();
    }

    /**
     * Pass this member's certificates to the publisher, which throws if it fails. A
     * rotation takes two calls, so that peers can read the new one.
     */
    public synchronized void publish(Consumer<String> publisher) {
        boolean due = Time.since(this.current.createdAt()).compareTo(this.rotation) >= 0;
        if (due && !this.rotating) {
            this.other = generate();
        }
        publisher.accept(this.current.certificate() + " " + this.other.certificate());
        if (this.rotating) {
            Key previous = this.current;
            this.current = this.other;
            this.other = previous;
        }
        this.rotating = due && !this.rotating;
    }

    private Key generate() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            X509Certificate certificate = SelfSignedCertificate.of(pair);
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("member", pair.getPrivate(), new char[0], new X509Certificate[] { certificate });
            KeyManagerFactory managers = KeyManagerFactory.getInstance("SunX509");
            managers.init(store, new char[0]);
            String text = encode(certificate);
            return new Key(
                    new TlsContext(managers.getKeyManagers(), certificate,
                            new PinnedCertificates(Predicate.<String>isEqual(text).or(this.published))),
                    text, Time.nanos());
        }
        catch (GeneralSecurityException | IOException ex) {
            throw new IllegalStateException(
                    "Failed to generate this member's TLS key. Set processhub.cluster.ssl.bundle to supply one.", ex);
        }
    }

    private static String encode(X509Certificate certificate) throws CertificateException {
        return Base64.getEncoder().encodeToString(certificate.getEncoded());
    }

    private static final class PinnedCertificates implements X509TrustManager {

        private final Predicate<String> trusted;

        PinnedCertificates(Predicate<String> trusted) {
            this.trusted = trusted;
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            if (!this.trusted.test(encode(chain[0]))) {
                throw new CertificateException(
                        "the presented certificate is not in the member table, so the other side uses another database, cluster name or SSL bundle");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            checkClientTrusted(chain, authType);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }

    }

}
