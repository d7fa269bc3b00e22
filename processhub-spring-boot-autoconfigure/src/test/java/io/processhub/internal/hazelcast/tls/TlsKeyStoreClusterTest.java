package io.processhub.internal.hazelcast.tls;

import java.nio.file.Path;

import javax.net.ssl.SSLSocket;

import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Uses a key store from the JDK's keytool. The other TLS tests need OpenSSL. */
@Tag("security")
@Tag("cluster")
class TlsKeyStoreClusterTest {

    @Test
    void membersJoinAndPresentTheirCertificate(@TempDir Path directory) throws Exception {
        Path store = directory.resolve("member.p12");
        Process keytool = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair", "-keyalg", "EC", "-dname", "CN=member", "-keystore", store.toString(), "-storepass",
                "secret")
            .start();
        assertThat(keytool.waitFor()).as("exit code of keytool").isZero();
        String prefix = "spring.ssl.bundle.jks.cluster.";
        String[] properties = { "processhub.cluster.ssl.bundle=cluster", prefix + "keystore.location=" + store,
                prefix + "keystore.password=secret", prefix + "truststore.location=" + store,
                prefix + "truststore.password=secret" };

        try (TestApplications members = new TestApplications()) {
            SslBundle bundle = members.start(Application.class, properties)
                .getBean(SslBundles.class)
                .getBundle("cluster");
            ProcessHubTemplate second = members.startHub(Application.class, properties);
            await().until(() -> second.members().size() == 2);
            try (SSLSocket socket = (SSLSocket) bundle.createSslContext()
                .getSocketFactory()
                .createSocket("127.0.0.1", members.cluster.port())) {
                socket.setSoTimeout((int) TestApplications.LONG.toMillis());
                assertThat(socket.getSession().getPeerPrincipal().getName()).isEqualTo("CN=member");
            }
        }
    }

    @PlainApplication
    @ImportAutoConfiguration(SslAutoConfiguration.class)
    static class Application {

    }

}
