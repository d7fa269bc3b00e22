package io.processhub.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.util.function.ThrowingSupplier;

import static org.assertj.core.api.Assertions.assertThat;

/** A certificate authority. Tests that use it are skipped if OpenSSL is missing. */
public final class TestCa {

    private static final String NEW_KEY = "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";

    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern("yyMMddHHmmss'Z'")
        .withZone(ZoneOffset.UTC);

    private final Path directory;

    /** A certificate with its private key, and the CAs that its holder trusts, as PEM. */
    public record Identity(String certificate, String key, String trusted) {

        public Identity trusting(TestCa... authorities) {
            return new Identity(this.certificate, this.key,
                    String.join("", List.of(authorities).stream().map(TestCa::certificate).toList()));
        }

        public SslBundle bundle() {
            return SslBundle
                .of(new PemSslStoreBundle(PemSslStoreDetails.forCertificate(this.certificate).withPrivateKey(this.key),
                        PemSslStoreDetails.forCertificate(this.trusted)));
        }

        /** Write the files, and return the properties of a member that watches them. */
        public String[] writeTo(Path directory, String... more) throws IOException {
            Files.createDirectories(directory);
            String bundle = "spring.ssl.bundle.pem.cluster.";
            List<String> properties = new ArrayList<>(List.of("processhub.cluster.ssl.bundle=cluster",
                    bundle + "keystore.certificate="
                            + Files.writeString(directory.resolve("tls.crt"), this.certificate),
                    bundle + "keystore.private-key=" + Files.writeString(directory.resolve("tls.key"), this.key),
                    bundle + "truststore.certificate=" + Files.writeString(directory.resolve("ca.crt"), this.trusted),
                    bundle + "reload-on-update=true", "spring.ssl.bundle.watch.file.quiet-period=200ms"));
            properties.addAll(List.of(more));
            return properties.toArray(String[]::new);
        }

    }

    public TestCa(Path parent, String name) throws IOException {
        this.directory = Files.createTempDirectory(parent, "ca");
        Files.writeString(this.directory.resolve("ca.conf"), """
                [ca]
                default_ca = test
                [test]
                database = index
                new_certs_dir = .
                rand_serial = yes
                unique_subject = no
                default_md = sha256
                copy_extensions = copy
                policy = any
                [any]
                commonName = supplied
                """);
        run(this.directory, "touch index && " + NEW_KEY + " -x509 -subj /CN=" + name + " -keyout ca.key -out ca.crt");
    }

    public String certificate() {
        return read("ca.crt");
    }

    /**
     * Issue a certificate that is valid for ten days.
     * @param extensions X.509 extensions in OpenSSL's syntax
     */
    public Identity issue(String name, String... extensions) throws IOException {
        Instant now = Instant.now();
        return issue(name, now.minusSeconds(60), now.plus(Duration.ofDays(10)), extensions);
    }

    public Identity issueExpired(String name) throws IOException {
        return issue(name, Instant.now().minus(Duration.ofDays(2)), Instant.now().minus(Duration.ofDays(1)));
    }

    public synchronized Identity issue(String name, Instant from, Instant until, String... extensions)
            throws IOException {
        String options = String.join("", List.of(extensions).stream().map(" -addext "::concat).toList());
        run(this.directory,
                NEW_KEY + " -subj /CN=" + name + options + " -keyout tls.key -out tls.csr"
                        + " && openssl ca -batch -notext -config ca.conf -cert ca.crt -keyfile ca.key -startdate "
                        + DATE.format(from) + " -enddate " + DATE.format(until) + " -in tls.csr -out tls.crt");
        return new Identity(read("tls.crt"), read("tls.key"), certificate());
    }

    private String read(String file) {
        return ThrowingSupplier.of(() -> Files.readString(this.directory.resolve(file))).get();
    }

    /** Run shell commands that use OpenSSL, and require them to succeed. */
    public static void run(Path directory, String commands) throws IOException {
        Prerequisites.require(DatabaseServer.program("openssl").isPresent(), "OpenSSL is installed");
        Process shell = new ProcessBuilder("sh", "-ec", commands).directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.onExit().join().exitValue()).as(output).isZero();
    }

}
