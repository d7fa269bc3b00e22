package io.processhub.examples.tenants.queued;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.function.Consumer;

import org.springframework.stereotype.Component;

@Component
public class EventClient {

    public AutoCloseable connect(URI url, String password, long after, Consumer<Long> onEvent,
            Consumer<Exception> onDisconnect) {
        HttpRequest request = HttpRequest.newBuilder(url)
            .headers("Authorization", "Bearer " + password, "Last-Event-ID", String.valueOf(after))
            .build();
        HttpClient http = HttpClient.newHttpClient();
        Thread.startVirtualThread(() -> {
            try {
                var response = http.send(request, BodyHandlers.ofLines());
                response.body().map(Long::valueOf).forEach(onEvent);
                onDisconnect.accept(new IOException("Disconnected with status " + response.statusCode()));
            }
            catch (Exception ex) {
                onDisconnect.accept(ex);
            }
        });
        return http::shutdownNow;
    }

}
