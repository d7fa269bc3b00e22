package io.processhub.benchmarks.sample;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/** The monitored HTTP server, which counts each monitor's requests. */
final class Target implements AutoCloseable {

    private static final int POLL_MILLIS = 1000;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final AtomicIntegerArray calls;

    private final HttpServer server;

    Target(int monitors) throws IOException {
        this.calls = new AtomicIntegerArray(monitors);
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1000);
        this.server.createContext("/", this::answer);
        this.server.setExecutor(this.threads);
        this.server.start();
    }

    private void answer(HttpExchange exchange) throws IOException {
        this.calls.incrementAndGet(Integer.parseInt(exchange.getRequestURI().getPath().substring(1)));
        exchange.sendResponseHeaders(204, -1);
        exchange.close();
    }

    /** Return a CSV file that lists all monitors. */
    String csv(String interval) {
        String url = "http://127.0.0.1:" + this.server.getAddress().getPort() + "/";
        return IntStream.range(0, this.calls.length())
            .mapToObj((i) -> "site-" + i + "," + url + i + "," + interval)
            .collect(Collectors.joining("\n", "id,url,interval\n", "\n"));
    }

    /** Wait until every monitor has made at least the given number of requests. */
    void awaitCalls(int least, SampleMember caller) throws InterruptedException {
        while (IntStream.range(0, this.calls.length()).anyMatch((i) -> this.calls.get(i) < least)) {
            caller.requireAlive();
            Thread.sleep(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        this.server.stop(0);
        this.threads.shutdownNow();
    }

}
