package com.example.tenants;

import java.io.EOFException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.function.Consumer;

final class EventClient implements AutoCloseable {

    private final HttpClient http = HttpClient.newHttpClient();

    void connect(URI url, Consumer<String> onEvent, Consumer<Exception> onDisconnect) {
        Thread.startVirtualThread(() -> {
            try {
                http.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofLines()).body().forEach(onEvent);
                onDisconnect.accept(new EOFException("The server closed the connection"));
            }
            catch (Exception ex) {
                onDisconnect.accept(ex);
            }
        });
    }

    @Override
    public void close() {
        http.shutdownNow();
    }

}
