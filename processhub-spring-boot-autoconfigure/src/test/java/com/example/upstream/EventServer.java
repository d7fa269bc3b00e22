package com.example.upstream;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

public class EventServer {

    public static void main(String[] args) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("localhost", 9000), 0);
        server.createContext("/", EventServer::stream);
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
    }

    private static void stream(HttpExchange exchange) {
        try (exchange) {
            if (!"Bearer secret".equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                exchange.sendResponseHeaders(401, -1);
                return;
            }
            long event = Long.parseLong(exchange.getRequestHeaders().getFirst("Last-Event-ID"));
            System.out.println("Opened " + exchange.getRequestURI() + " after " + event);
            exchange.sendResponseHeaders(200, 0);
            while (true) {
                exchange.getResponseBody().write((++event + "\n").getBytes(StandardCharsets.UTF_8));
                exchange.getResponseBody().flush();
                Thread.sleep(1000);
            }
        }
        catch (IOException | InterruptedException ex) {
            System.out.println("Closed " + exchange.getRequestURI());
        }
    }

}
