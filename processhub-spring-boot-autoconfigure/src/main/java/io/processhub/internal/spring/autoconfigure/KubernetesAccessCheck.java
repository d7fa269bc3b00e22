package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import javax.net.ssl.HttpsURLConnection;

import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.support.logging.EscapingLogger;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.core.env.StandardEnvironment;

/**
 * Fails startup if the Kubernetes API server forbids the requests that discovery needs.
 * Hazelcast would only log this, and each pod would form a cluster of its own. All other
 * failures are left to Hazelcast, which retries them.
 */
final class KubernetesAccessCheck {

    private static final int TIMEOUT_MILLIS = 10_000;

    private final Map<String, String> properties;

    /**
     * Create an instance.
     * @param properties the properties of Hazelcast's Kubernetes discovery
     */
    KubernetesAccessCheck(Map<String, String> properties) {
        this.properties = properties;
    }

    void run() {
        String service = property("service-name", "");
        boolean byService = !service.isEmpty() || !property("service-label-name", "").isEmpty();
        // Hazelcast falls back to the older Endpoints API, so either permission suffices.
        List<String> paths = byService ? List.of("/apis/discovery.k8s.io/v1/namespaces/%s/endpointslices",
                "/api/v1/namespaces/%s/endpoints/" + service) : List.of("/api/v1/namespaces/%s/pods");
        if (property("service-dns", "").isEmpty() && paths.stream().allMatch(this::isForbidden)) {
            throw PropertyValidation.invalid("processhub.cluster.join.mode", "kubernetes",
                    "This pod cannot discover members, because its service account may not list "
                            + (byService ? "endpointslices (discovery.k8s.io) and read endpoints" : "pods")
                            + ". Grant that with a Role and a RoleBinding, or use"
                            + " processhub.cluster.join.kubernetes.service-dns, which needs no permissions.");
        }
    }

    private boolean isForbidden(String path) {
        try {
            String namespace = namespace(System.getenv());
            PemSslStoreDetails ca = PemSslStoreDetails
                .forCertificate(orMounted(property("ca-certificate", ""), "ca.crt"));
            String url = property("kubernetes-master", "https://kubernetes.default.svc") + path.formatted(namespace);
            HttpsURLConnection request = (HttpsURLConnection) URI.create(url + "?limit=1").toURL().openConnection();
            request.setSSLSocketFactory(
                    SslBundle.of(new PemSslStoreBundle(null, ca)).createSslContext().getSocketFactory());
            request.setRequestProperty("Authorization", "Bearer " + orMounted(property("api-token", ""), "token"));
            request.setConnectTimeout(TIMEOUT_MILLIS);
            request.setReadTimeout(TIMEOUT_MILLIS);
            int status = request.getResponseCode();
            request.disconnect();
            return status == HttpsURLConnection.HTTP_FORBIDDEN;
        }
        catch (IOException | RuntimeException ex) {
            EscapingLogger.of(KubernetesAccessCheck.class).debug("Failed to check the pod's permissions", ex);
            return false;
        }
    }

    /** Return the namespace in which Hazelcast will look for members. */
    String namespace(Map<String, String> variables) throws IOException {
        String fallback = variables.getOrDefault("KUBERNETES_NAMESPACE",
                variables.getOrDefault("OPENSHIFT_BUILD_NAMESPACE", ""));
        return orMounted(property("namespace", fallback), "namespace");
    }

    /** As in Hazelcast, system properties and environment variables take precedence. */
    private String property(String name, String fallback) {
        return new StandardEnvironment().getProperty("hazelcast.kubernetes." + name,
                this.properties.getOrDefault(name, fallback));
    }

    private static String orMounted(String value, String file) throws IOException {
        return !value.isEmpty() ? value
                : Files.readString(Path.of("/var/run/secrets/kubernetes.io/serviceaccount", file)).strip();
    }

}
