package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/**
 * Halts a JVM when its parent process exits for any reason, by waiting for the end of
 * standard input, which the parent holds open and never writes to. Serves as the main
 * class for members that run the classes under test, and as a Java agent for the others.
 * An agent is incompatible with {@link AotCache}.
 */
public final class Tethered {

    private static final int PARENT_IS_GONE = 99;

    private Tethered() {
    }

    /** Return the JVM option that installs this class as an agent. */
    static String option() throws IOException {
        Path jar = Path.of("target", "members", "tether-" + ProcessHandle.current().pid() + ".jar");
        if (!Files.exists(jar)) {
            Files.createDirectories(jar.getParent());
            write(jar);
        }
        return "-javaagent:" + jar;
    }

    private static void write(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(new Attributes.Name("Premain-Class"), Tethered.class.getName());
        String file = Tethered.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream entries = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            entries.putNextEntry(new JarEntry(file));
            Files.copy(Path.of("target", "test-classes", file), entries);
        }
    }

    static void main(String[] arguments) {
        premain("");
        SampleApplication.main(arguments);
    }

    public static void premain(String options) {
        Thread.ofPlatform().daemon().name("tether").start(Tethered::endWithParent);
    }

    private static void endWithParent() {
        try {
            while (System.in.read() >= 0) {
                Thread.onSpinWait();
            }
        }
        catch (IOException ex) {
            // Treat a read error as the end of the input.
        }
        Runtime.getRuntime().halt(PARENT_IS_GONE);
    }

}
