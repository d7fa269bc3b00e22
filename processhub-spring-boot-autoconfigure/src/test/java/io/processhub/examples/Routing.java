package io.processhub.examples;

import io.processhub.cloud.ChildRoutingSupplier;
import org.springframework.web.client.RestClient;

/** Routes an HTTP request to the member that runs a child. */
class Routing {

    String quotes(RestClient restClient) {
        return String.valueOf(restClient.get()
            .uri("http://feeds/quotes")
            .header(ChildRoutingSupplier.HEADER, "EUR/USD")
            .retrieve()
            .body(String.class));
    }

}
