package io.processhub.support;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;

/**
 * Provides the ports of members and the IDs of children, which together decide where each
 * child runs. A test class gets the same ones in every run, unless another process has
 * one of the ports.
 */
public final class FixedPlacement {

    /** The number of consecutive ports in a range. */
    public static final int PORTS = 10;

    /** Each range is reserved by a socket on the port before it. */
    private static final List<Socket> RESERVATIONS = new ArrayList<>();

    private static final Random RANGES = new Random(0);

    private static final Random IDS = new Random(0);

    private static String owner = "";

    private FixedPlacement() {
    }

    /** Restart the sequences, unless they already belong to the given test. */
    static synchronized void useFor(String test) {
        if (!test.equals(owner)) {
            owner = test;
            useSeed(test.hashCode());
        }
    }

    public static void useSeed(long seed) {
        RANGES.setSeed(seed);
        IDS.setSeed(seed);
    }

    public static String id() {
        return new UUID(IDS.nextLong(), IDS.nextLong()).toString();
    }

    /** Return the first port of the next free range. */
    public static synchronized int ports() {
        for (int attempt = 0; attempt < 1000; attempt++) {
            // Below the range of FreePorts, and apart from the defaults 5701 and 8080.
            int first = 1100 + (PORTS + 1) * RANGES.nextInt(800);
            if (Math.abs(first - 5720) > 50 && Math.abs(first - 8080) > 50 && reserve(first)) {
                return first;
            }
        }
        throw new IllegalStateException("Could not find " + PORTS + " consecutive free ports");
    }

    private static boolean reserve(int first) {
        Socket reservation = new Socket();
        RESERVATIONS.add(reservation);
        try {
            reservation.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first - 1));
            for (int port = first; port < first + PORTS; port++) {
                listen(port).close();
            }
            return true;
        }
        catch (IOException ex) {
            return false;
        }
    }

    /** End the reservations. Members that still run protect their range themselves. */
    static synchronized void release() throws IOException {
        while (!RESERVATIONS.isEmpty()) {
            RESERVATIONS.removeLast().close();
        }
    }

    public static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

}
