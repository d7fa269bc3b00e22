package com.example.tenants;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.concurrent.CompletableFuture;
import org.springframework.stereotype.Component;

@Component
public class EventClient {

    public record Account(URI url, String password) {
    }

    public interface Listener {

        void onEvent(long event);

        void onDisconnect(Exception cause);

    }

    public AutoCloseable connect(Account account, long after, Listener listener) {
        HttpRequest request = HttpRequest.newBuilder(account.url())
            .headers("Authorization", "Bearer " + account.password(), "Last-Event-ID", String.valueOf(after))
            .build();
        HttpClient http = HttpClient.newHttpClient();
        var _ = CompletableFuture.runAsync(() -> {
            try {
                var response = http.send(request, BodyHandlers.ofLines());
                response.body().map(Long::valueOf).forEach(listener::onEvent);
                throw new IOException("Disconnected with status " + response.statusCode());
            }
            catch (Exception ex) {
                listener.onDisconnect(ex);
            }
        }, Thread::startVirtualThread);
        return http::shutdownNow;
    }

}
