package io.processhub.browser;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/**
 * A reverse proxy that serves a member under a path prefix without telling it. It can
 * also withhold all responses, as a frozen member does.
 */
final class PrefixProxy implements AutoCloseable {

    private static final String PREFIX = "/tools/shop";

    private final HttpClient client = HttpClient.newHttpClient();

    private final HttpServer server;

    private volatile CompletableFuture<?> thawed = CompletableFuture.completedFuture(null);

    private volatile boolean timesOut;

    PrefixProxy(String target) throws IOException {
        this.server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, PREFIX,
                (exchange) -> forward(target, exchange));
        this.server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        this.server.start();
    }

    private void forward(String target, HttpExchange exchange) throws IOException {
        try (exchange) {
            this.thawed.join();
            CompletableFuture<HttpResponse<byte[]>> pending = this.client.sendAsync(HttpRequest
                .newBuilder(URI.create(target + exchange.getRequestURI().toString().substring(PREFIX.length())))
                .header("Content-Type", "application/json")
                .method(exchange.getRequestMethod(),
                        BodyPublishers.ofByteArray(exchange.getRequestBody().readAllBytes()))
                .build(), BodyHandlers.ofByteArray());
            if (this.timesOut && exchange.getRequestURI().getPath().endsWith("/erase")) {
                pending.completeOnTimeout(null, 1, TimeUnit.SECONDS);
            }
            HttpResponse<byte[]> response = pending.join();
            if (response == null) {
                exchange.sendResponseHeaders(504, -1);
                return;
            }
            response.headers()
                .firstValue("Content-Type")
                .ifPresent((type) -> exchange.getResponseHeaders().set("Content-Type", type));
            exchange.sendResponseHeaders(response.statusCode(),
                    (response.body().length > 0) ? response.body().length : -1);
            exchange.getResponseBody().write(response.body());
        }
    }

    String url(String path) {
        return "http://127.0.0.1:" + this.server.getAddress().getPort() + PREFIX + path;
    }

    /**
     * Respond to further erasures with 504 after a second, as a proxy does after a
     * minute.
     */
    void timeOutErasures() {
        this.timesOut = true;
    }

    void freeze() {
        this.thawed = new CompletableFuture<>();
    }

    void thaw() {
        this.thawed.complete(null);
    }

    @Override
    public void close() {
        thaw();
        this.server.stop(0);
    }

}
