package io.processhub.internal.hazelcast.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.ssl.SslBundle;

/**
 * The TLS settings from one version of an SSL bundle, or for one generated key.
 * Immutable.
 */
public final class TlsContext {

    private static final String PROTOCOL = "TLSv1.3";

    /** Holds one side's handshake messages, even with a long certificate chain. */
    private static final int SELF_TEST_BUFFER = 128 * 1024;

    private static final int SELF_TEST_ROUNDS = 10;

    private final SSLContext context;

    private final PeerTrustManager trust;

    private final String @Nullable [] ciphers;

    private final List<X509Certificate> chain;

    /**
     * Load a bundle.
     * @throws GeneralSecurityException if the bundle is unsuitable for mutual TLS 1.3
     */
    TlsContext(SslBundle bundle, List<String> allowedNames) throws GeneralSecurityException {
        this.chain = ownCertificates(bundle);
        KeyStore truststore = bundle.getStores().getTrustStore();
        if (truststore == null || truststore.size() == 0) {
            // The JDK would use its default truststore, and so admit every holder of a
            // certificate from a public CA.
            throw new GeneralSecurityException("it has no truststore with the CA of the members");
        }
        String[] protocols = bundle.getOptions().getEnabledProtocols();
        if (protocols != null && !List.of(protocols).contains(PROTOCOL)) {
            throw new GeneralSecurityException("its enabled protocols do not include " + PROTOCOL);
        }
        this.ciphers = bundle.getOptions().getCiphers();
        this.trust = new PeerTrustManager(Stream.of(bundle.getManagers().getTrustManagers())
            .filter(X509TrustManager.class::isInstance)
            .map(X509TrustManager.class::cast)
            .findFirst()
            .orElseThrow(() -> new GeneralSecurityException("it has no X.509 trust manager")), allowedNames);
        this.context = SSLContext.getInstance(PROTOCOL);
        this.context.init(bundle.getManagers().getKeyManagers(), new TrustManager[] { this.trust }, null);
    }

    TlsContext(KeyManager[] keys, X509Certificate certificate, X509TrustManager peers) throws GeneralSecurityException {
        this.chain = List.of(certificate);
        this.ciphers = null;
        this.trust = new PeerTrustManager(peers, List.of());
        this.context = SSLContext.getInstance(PROTOCOL);
        this.context.init(keys, new TrustManager[] { this.trust }, null);
    }

    private static List<X509Certificate> ownCertificates(SslBundle bundle) throws GeneralSecurityException {
        KeyStore keystore = bundle.getStores().getKeyStore();
        String selected = bundle.getKey().getAlias();
        List<X509Certificate> certificates = new ArrayList<>();
        if (keystore != null) {
            for (String alias : (selected != null) ? List.of(selected) : Collections.list(keystore.aliases())) {
                Certificate[] chain = keystore.getCertificateChain(alias);
                if (chain != null) {
                    Stream.of(chain).map(X509Certificate.class::cast).forEach(certificates::add);
                }
            }
        }
        if (certificates.isEmpty()) {
            throw new GeneralSecurityException("it has no keystore with a certificate and its private key");
        }
        return List.copyOf(certificates);
    }

    /** Return when the first certificate in this member's chain expires. */
    public Instant expiry() {
        return this.chain.stream()
            .map((certificate) -> certificate.getNotAfter().toInstant())
            .min(Comparator.naturalOrder())
            .orElseThrow();
    }

    /** Return when this member's certificate becomes valid. */
    Instant validFrom() {
        return this.chain.getFirst().getNotBefore().toInstant();
    }

    /** Return the subject of this member's certificate. */
    public String subject() {
        return this.chain.getFirst().getSubjectX500Principal().getName();
    }

    /**
     * Create an engine. It has no peer address, so that a client never resumes a session
     * and certificates are verified for every connection.
     */
    SSLEngine newEngine(boolean client) {
        SSLEngine engine = this.context.createSSLEngine();
        engine.setUseClientMode(client);
        engine.setSSLParameters(parameters());
        return engine;
    }

    /** Layer a TLS client over a connected socket, which the caller must close. */
    public Socket newClient(Socket connected) throws IOException {
        SSLSocket socket = (SSLSocket) this.context.getSocketFactory()
            .createSocket(connected, connected.getInetAddress().getHostAddress(), connected.getPort(), false);
        socket.setSSLParameters(parameters());
        socket.startHandshake();
        // Prevent the next probe from resuming this session without certificates.
        socket.getSession().invalidate();
        return socket;
    }

    private SSLParameters parameters() {
        SSLParameters parameters = new SSLParameters(this.ciphers, new String[] { PROTOCOL });
        parameters.setNeedClientAuth(true);
        return parameters;
    }

    /** Check the peer after a handshake, which may have resumed an earlier session. */
    void checkPeer(SSLEngine engine) throws SSLException {
        try {
            this.trust.checkValidityAndName((X509Certificate) engine.getSession().getPeerCertificates()[0]);
        }
        catch (CertificateException ex) {
            throw new SSLException(ex.getMessage(), ex);
        }
    }

    /**
     * Perform a handshake with this context on both sides. It fails if the certificate is
     * expired, untrusted, not allowed, not usable by both clients and servers, or does
     * not match the private key.
     * @return why a member with the same bundle would reject this member, or {@code null}
     */
    public @Nullable String selfTest() {
        ByteBuffer toServer = ByteBuffer.allocate(SELF_TEST_BUFFER);
        ByteBuffer toClient = ByteBuffer.allocate(SELF_TEST_BUFFER);
        try {
            SSLEngine client = newEngine(true);
            SSLEngine server = newEngine(false);
            client.beginHandshake();
            server.beginHandshake();
            for (int i = 0; i < SELF_TEST_ROUNDS; i++) {
                boolean clientDone = Handshake.advance(client, toClient, toServer);
                if (Handshake.advance(server, toServer, toClient) && clientDone) {
                    return null;
                }
            }
            return "the handshake does not complete";
        }
        catch (SSLException | IllegalArgumentException ex) {
            return describe(ex);
        }
    }

    /** Explain a failed handshake. */
    public static String describe(Exception failure) {
        String message = String.valueOf(failure.getMessage()).replaceFirst("^\\(\\w+\\) ", "");
        if (message.startsWith("PKIX path") || message.contains("No trusted certificate")) {
            return "the presented certificate is not signed by a valid CA in this member's truststore (" + message
                    + ")";
        }
        if (message.contains("CertificateVerify")) {
            return "the private key does not belong to the certificate (" + message + ")";
        }
        if (message.matches("Received fatal alert: .*(certificate|unknown_ca).*")) {
            return "the other side does not accept this member's certificate (" + message + ")";
        }
        return message;
    }

}
