package io.processhub.internal.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Eight digits that tell this machine from another one with the same address. Boot ids
 * have them where a member that is back is to show that the one before it is dead.
 */
public final class MachineMark {

    private static final Path LINUX = Path.of("/proc/sys/kernel/hostname");

    private MachineMark() {
    }

    /** The same on each call. */
    public static String find() {
        return "%08x".formatted(name().hashCode());
    }

    /** The JDK may ask the network for it, which can take seconds. */
    private static String name() {
        try {
            return Files.isReadable(LINUX) ? Files.readString(LINUX).strip() : InetAddress.getLocalHost().getHostName();
        }
        catch (IOException ex) {
            return "";
        }
    }

}
