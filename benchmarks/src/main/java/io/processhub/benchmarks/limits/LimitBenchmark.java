package io.processhub.benchmarks.limits;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Figure;
import io.processhub.benchmarks.report.Report;

/**
 * Measures the minimum cost of the work that any hub must do: a thread per child, a
 * registry record on every member, detecting a member's death, and a network round trip.
 * Results use the row names of the cluster measurements for which they are a lower bound.
 */
public final class LimitBenchmark {

    /** The options and their defaults. */
    public static final Map<String, String> DEFAULTS = Map.of("children", "10000");

    private static final int WARM_UP = 5;

    private static final int ROUND_TRIPS = 5000;

    private static final String LIMIT = "limit";

    private LimitBenchmark() {
    }

    /** Run the benchmark. */
    public static void measure(Options options, Report report) throws Exception {
        report.begin("cluster");
        for (int children : options.numbers("children")) {
            try (ReplicatedRecords rows = new ReplicatedRecords()) {
                for (int run = -WARM_UP; run < options.number("runs"); run++) {
                    double threads = threads(children);
                    double written = rows.write(children);
                    double death = death();
                    double takeover = death + threads(children / 3);
                    if (run >= 0) {
                        report.add("start one thread per child", LIMIT, children, "ms", threads);
                        report.add("replicate one record per child to three members", LIMIT, children, "ms", written);
                        report.add("detect a killed process", LIMIT, children, "ms", death);
                        report.add("start in one call, warm", LIMIT, children, "ms", threads + written);
                        report.add("kill -9 of one of three, later: all run again", LIMIT, children, "ms", takeover);
                        report.add("ask remote, 1 caller, p50", LIMIT, children, "µs", roundTrip());
                    }
                }
            }
        }
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }

    /** Return the milliseconds until the given number of virtual threads is running. */
    private static double threads(int count) throws InterruptedException {
        CountDownLatch running = new CountDownLatch(count);
        List<Thread> threads = new ArrayList<>(count);
        long began = System.nanoTime();
        for (int i = 0; i < count; i++) {
            threads.add(Thread.startVirtualThread(() -> {
                running.countDown();
                LockSupport.park();
            }));
        }
        running.await();
        double millis = millisSince(began);
        threads.forEach(LockSupport::unpark);
        return millis;
    }

    /** Return the median round-trip time of one byte over loopback, in microseconds. */
    private static double roundTrip() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket there = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket here = server.accept()) {
            there.setTcpNoDelay(true);
            here.setTcpNoDelay(true);
            Thread.startVirtualThread(() -> echo(there));
            double[] micros = new double[ROUND_TRIPS];
            for (int i = 0; i < ROUND_TRIPS; i++) {
                long began = System.nanoTime();
                here.getOutputStream().write(1);
                here.getInputStream().read();
                micros[i] = (System.nanoTime() - began) / 1e3;
            }
            return Figure.quantile(micros, 0.5);
        }
    }

    private static void echo(Socket socket) {
        try {
            for (int read = socket.getInputStream().read(); read >= 0; read = socket.getInputStream().read()) {
                socket.getOutputStream().write(read);
            }
        }
        catch (IOException ex) {
            // The other side has closed the connection.
        }
    }

    /** Return the milliseconds from killing a process until its connection closes. */
    private static double death() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Process process = new ProcessBuilder("bash", "-c",
                    "exec 3<>/dev/tcp/127.0.0.1/" + server.getLocalPort() + "; exec sleep 60")
                .start();
            try (Socket connection = server.accept()) {
                long killed = System.nanoTime();
                process.destroyForcibly();
                connection.getInputStream().read();
                return millisSince(killed);
            }
        }
    }

}
