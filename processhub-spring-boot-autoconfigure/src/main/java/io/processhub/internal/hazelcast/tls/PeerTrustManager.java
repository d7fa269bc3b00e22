package io.processhub.internal.hazelcast.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;

import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.net.ssl.X509TrustManager;

import io.processhub.internal.support.time.Time;

import org.springframework.util.PatternMatchUtils;

/**
 * Accepts a peer if the bundle's truststore trusts its certificate, and the certificate
 * is currently valid and has an allowed name.
 */
final class PeerTrustManager implements X509TrustManager {

    /** The types of the subject alternative names that count: DNS names and URIs. */
    private static final Set<Integer> NAME_TYPES = Set.of(2, 6);

    private final X509TrustManager truststore;

    private final List<String> allowedNames;

    PeerTrustManager(X509TrustManager truststore, List<String> allowedNames) {
        this.truststore = truststore;
        this.allowedNames = allowedNames.stream().map(PeerTrustManager::normalize).toList();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkValidityAndName(chain[0]);
        this.truststore.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        checkValidityAndName(chain[0]);
        this.truststore.checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return this.truststore.getAcceptedIssuers();
    }

    /**
     * Check a certificate's validity period and names. The JDK does not check the period
     * of a certificate that is itself in the truststore, or that of a resumed session.
     */
    void checkValidityAndName(X509Certificate certificate) throws CertificateException {
        String subject = "the certificate '" + certificate.getSubjectX500Principal().getName() + "'";
        Instant now = Time.now();
        if (now.isAfter(certificate.getNotAfter().toInstant())) {
            throw new CertificateException(subject + " expired at " + certificate.getNotAfter().toInstant());
        }
        if (now.isBefore(certificate.getNotBefore().toInstant())) {
            throw new CertificateException(subject + " is not valid until " + certificate.getNotBefore().toInstant());
        }
        if (!this.allowedNames.isEmpty() && names(certificate).stream().noneMatch(this::isAllowed)) {
            throw new CertificateException(subject + " has no name in processhub.cluster.ssl.allowed-names");
        }
    }

    private boolean isAllowed(String name) {
        return this.allowedNames.stream()
            .anyMatch((pattern) -> PatternMatchUtils.simpleMatch(pattern, normalize(name)));
    }

    /** Ignore case, except in a URI, whose path is case-sensitive. */
    private static String normalize(String name) {
        return name.contains("://") ? name : name.toLowerCase(Locale.ROOT);
    }

    private static List<String> names(X509Certificate certificate) throws CertificateException {
        List<String> names = new ArrayList<>();
        try {
            new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()
                .stream()
                .filter((part) -> part.getType().equalsIgnoreCase("CN"))
                .forEach((part) -> names.add(String.valueOf(part.getValue())));
        }
        catch (InvalidNameException ex) {
            throw new CertificateException("the certificate's subject is malformed", ex);
        }
        Collection<List<?>> alternatives = certificate.getSubjectAlternativeNames();
        if (alternatives != null) {
            alternatives.stream()
                .filter((name) -> name.get(0) instanceof Integer type && NAME_TYPES.contains(type))
                .forEach((name) -> names.add(String.valueOf(name.get(1))));
        }
        return names;
    }

}
