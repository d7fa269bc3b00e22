package io.processhub.internal.spring.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

import io.processhub.internal.Values;

/**
 * Allocates loopback ports for the members that a test starts. Concurrent tests receive
 * different ports, even in other JVMs.
 */
public final class FreePorts {

    /**
     * Below the ephemeral port range, in which a member that probes for others could
     * connect to itself.
     */
    private static final int FIRST = 10_000;

    private static final int BLOCKS = 700;

    private static final int BLOCK = 32;

    /**
     * The number of blocks that one JVM keeps reserved. Without a limit, a large test
     * suite would use up all blocks. An older block is allocated again only if its ports
     * are free.
     */
    private static final int MAX_RESERVED = 64;

    /**
     * Sockets that reserve the most recently allocated blocks, oldest first. Each is
     * bound to the first port of a block without listening, because members bind the
     * other ports only later.
     */
    private static final Queue<Socket> TAKEN = new ConcurrentLinkedQueue<>();

    private FreePorts() {
    }

    /**
     * Reserve a range of consecutive free ports.
     * @param count the number of ports, 1 to 31
     * @return the first port of the range
     * @throws IllegalArgumentException if the count is out of range
     * @throws IllegalStateException if no free range is found
     */
    public static int first(int count) {
        Values.check(count >= 1 && count < BLOCK, "count", count, "1 to " + (BLOCK - 1));
        return ThreadLocalRandom.current()
            .ints(10L * BLOCKS, 0, BLOCKS)
            .map((block) -> FIRST + block * BLOCK)
            .filter((first) -> take(first, count))
            .findFirst()
            .orElseThrow(() -> new IllegalStateException("could not find " + count + " consecutive free ports")) + 1;
    }

    private static boolean take(int first, int count) {
        Socket socket = new Socket();
        try {
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), first));
            for (int port = first + 1; port <= first + count; port++) {
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            }
            TAKEN.add(socket);
            Socket oldest = (TAKEN.size() > MAX_RESERVED) ? TAKEN.poll() : null;
            if (oldest != null) {
                close(oldest);
            }
            return true;
        }
        catch (IOException ex) {
            close(socket);
            return false;
        }
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        }
        catch (IOException ex) {
            // The socket reserves no block, so the failure can be ignored.
        }
    }

}
