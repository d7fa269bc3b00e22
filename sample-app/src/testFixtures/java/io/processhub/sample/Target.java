package io.processhub.sample;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/** The monitored HTTP server, which records the time, member and epoch of every call. */
public final class Target implements AutoCloseable {

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final Map<String, ConcurrentLinkedQueue<Call>> calls = new ConcurrentHashMap<>();

    private final HttpServer server;

    private final long created = System.nanoTime();

    /**
     * A recorded call.
     *
     * @param child the monitor that made the call
     * @param member the monitor's member
     * @param epoch the monitor's epoch
     * @param incarnation the monitor's incarnation on that member
     * @param asked when the monitor checked {@code isActive()}, on the {@code nanoTime}
     * clock that all JVMs of a machine share
     * @param nanos when the call arrived
     * @param state the monitor's state before the call
     */
    record Call(String child, String member, long epoch, int incarnation, long asked, long nanos, State state) {
    }

    /**
     * A summary of a monitor's {@link History}.
     *
     * @param since the time of the first check, which changes if the state is lost
     * @param checks the number of checks
     */
    record State(long since, long checks) {
    }

    public Target() throws IOException {
        this(InetAddress.getLoopbackAddress());
    }

    Target(InetAddress address) throws IOException {
        this.server = HttpServer.create(new InetSocketAddress(address, 0), 1000);
        this.server.createContext("/", this::handle);
        this.server.setExecutor(this.threads);
        this.server.start();
    }

    private void handle(HttpExchange exchange) throws IOException {
        long now = System.nanoTime();
        Call call = new Call(header(exchange, "Child"), header(exchange, "Member"),
                Long.parseLong(header(exchange, "Epoch")), Integer.parseInt(header(exchange, "Incarnation")),
                Long.parseLong(header(exchange, "Asked")), now,
                new State(Long.parseLong(header(exchange, "Since")), Long.parseLong(header(exchange, "Checks"))));
        this.calls.computeIfAbsent(call.child(), (child) -> new ConcurrentLinkedQueue<>()).add(call);
        answer(exchange);
        exchange.close();
    }

    /**
     * Respond according to the path: {@code /hangs} never responds, {@code /trickles}
     * never completes its body, and {@code /503} returns that status.
     */
    private static void answer(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        if (path.equals("/trickles")) {
            exchange.sendResponseHeaders(200, 1000);
            exchange.getResponseBody().write('.');
            exchange.getResponseBody().flush();
        }
        if (path.equals("/trickles") || path.equals("/hangs")) {
            LockSupport.park();
        }
        else {
            exchange.sendResponseHeaders(path.equals("/503") ? 503 : 204, -1);
        }
    }

    private static String header(HttpExchange exchange, String name) {
        return exchange.getRequestHeaders().getFirst("X-ProcessHub-" + name);
    }

    public String url(String path) {
        InetSocketAddress address = this.server.getAddress();
        return "http://" + address.getAddress().getHostAddress() + ":" + address.getPort() + path;
    }

    /** Return all calls so far. */
    Calls calls() {
        return Calls.of(this.calls.values().stream().flatMap(Collection::stream));
    }

    /** Return the calls that arrived after the given time. */
    Calls callsAfter(long nanos) {
        return Calls
            .of(this.calls.values().stream().flatMap(Collection::stream).filter((call) -> call.nanos() > nanos));
    }

    /** Return when this server was created, on the clock of the calls. */
    long created() {
        return this.created;
    }

    @Override
    public void close() {
        this.server.stop(0);
        this.threads.shutdownNow();
    }

}
