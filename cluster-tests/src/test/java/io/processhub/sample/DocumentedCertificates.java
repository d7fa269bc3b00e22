package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Creates TLS certificates with the commands from the manual. */
final class DocumentedCertificates {

    private DocumentedCertificates() {
    }

    /**
     * Return a new directory with {@code ca.crt}, {@code tls.crt} and {@code tls.key}.
     */
    private static Path create() throws IOException {
        String page = Files.readString(Path.of("../docs/production/security.md"));
        int start = page.indexOf("mkdir tls");
        Path parent = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "certificates");
        Shell.run(List.of("cd '" + parent + "'", page.substring(start, page.indexOf("```", start))));
        return parent.resolve("tls");
    }

    /** Return the arguments that turn TLS on, with new certificates. */
    static List<String> arguments() throws IOException {
        Path files = create();
        String bundle = "--spring.ssl.bundle.pem.cluster.";
        return List.of("--processhub.cluster.ssl.bundle=cluster",
                bundle + "keystore.certificate=" + files.resolve("tls.crt"),
                bundle + "keystore.private-key=" + files.resolve("tls.key"),
                bundle + "truststore.certificate=" + files.resolve("ca.crt"));
    }

}
