package io.processhub.internal.cluster.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Provides eight hexadecimal digits that distinguish this machine from another one with
 * the same address. A member includes them in its boot ID if it must be able to prove,
 * after a restart, that the previous member at its address is dead.
 */
public final class MachineFingerprint {

    private static final Path LINUX = Path.of("/proc/sys/kernel/hostname");

    private MachineFingerprint() {
    }

    /** Return the digits, which are the same on every call. */
    public static String find() {
        return "%08x".formatted(name().hashCode());
    }

    /**
     * Return the host name. It is read from the Linux kernel's file if possible, because
     * the JDK may perform a network lookup that takes seconds.
     */
    private static String name() {
        try {
            return Files.isReadable(LINUX) ? Files.readString(LINUX).strip() : InetAddress.getLocalHost().getHostName();
        }
        catch (IOException ex) {
            return "";
        }
    }

}
